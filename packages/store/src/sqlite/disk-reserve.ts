import type { DatabaseSync, StatementSync } from 'node:sqlite'

/**
 * Disk space reserved for a database in the file `<path>-reserve`.
 *
 * SQLite needs free space even to delete a row: the change goes to the write-ahead log, and the log can be
 * reused only after a checkpoint, which may grow the database. The reserve always covers that growth. It also
 * holds headroom for working on a full disk: one share for the log, and one for rows that updates enlarge.
 */
export interface DiskReserve {
  /**
   * Reserves space for the open transaction.
   *
   * @param addedRowBytes size of the largest new row. Null if no rows are added; the transaction may then use
   * the headroom
   * @throws an error with SQLite's `errcode` for a full disk
   */
  ensure(addedRowBytes: number | null): void
  /**
   * Checkpoints the log after a disk-full error.
   *
   * @param addsRows whether the failed transaction inserted rows
   */
  reclaim(addsRows: boolean): void
  /** Whether the disk has been full and still has little free space. */
  isDiskLow(): boolean
  /** Closes the database. The headroom stays on disk, so that the next process can start on a full disk. */
  close(): void
}

/** The worker thread evaluates this function's source text, so the restrictions of `serveSqlite` apply. */
export function openDiskReserve(database: DatabaseSync, path: string): DiskReserve {
  const fs = process.getBuiltinModule('node:fs')
  const { randomBytes } = process.getBuiltinModule('node:crypto')
  const sqliteFull = 13
  const shareMinBytes = 524_288
  // Claims and retries lengthen rows by a few bytes and fragment the index pages.
  const updateGrowthRatio = 1 / 16
  const chunkBytes = 262_144
  const reservePath = `${path}-reserve`
  let pageCount: StatementSync | undefined
  let pageBytes = 0
  let filler: Uint8Array | undefined
  let databaseBytes = 0
  let largestRowBytes = 0
  let wasFull = false
  const disk = {
    sizeOf(file: string): number {
      return fs.statSync(file, { throwIfNoEntry: false })?.size ?? 0
    },
    freeBytes(): number {
      const { bavail, bsize } = fs.statfsSync(path)
      return bavail * bsize
    },
    /** An update writes a second copy of its row, to the log and then to the database. */
    logShare(rowBytes: number): number {
      return shareMinBytes + rowBytes
    },
    updateShare(rowBytes: number): number {
      return shareMinBytes + rowBytes + Math.ceil(databaseBytes * updateGrowthRatio)
    },
    headroom(rowBytes: number): number {
      return disk.logShare(rowBytes) + disk.updateShare(rowBytes)
    },
    isLow(): boolean {
      try {
        return wasFull && disk.freeBytes() < 2 * disk.headroom(largestRowBytes)
      } catch {
        return true
      }
    },
    /** Bytes by which the next checkpoint will grow the database. */
    growthBytes(): number {
      pageCount ??= database.prepare('PRAGMA page_count')
      pageBytes ||= database.prepare('PRAGMA page_size').get()?.page_size as number
      databaseBytes = (pageCount.get()?.page_count as number) * pageBytes
      return Math.max(0, databaseBytes - disk.sizeOf(path))
    },
    /** Whether the database has enough free pages, which it never releases, to serve as headroom. */
    hasFreePages(rowBytes: number): boolean {
      const pages = database.prepare('PRAGMA freelist_count').get()?.freelist_count as number
      return pages * pageBytes >= disk.updateShare(rowBytes)
    },
    shrinkTo(wantedBytes: number): void {
      const bytes = Math.max(0, wantedBytes)
      if (disk.sizeOf(reservePath) > bytes) fs.truncateSync(reservePath, bytes)
      reservedBytes = Math.min(reservedBytes, bytes)
    },
    /** Restores as much headroom as the disk allows, after the log has been truncated. */
    refill(): void {
      disk.growTo(Math.min(disk.headroom(largestRowBytes), reservedBytes + disk.freeBytes()))
    },
    /** Returns false if the disk is too full. */
    growTo(bytes: number): boolean {
      const before = reservedBytes
      if (bytes <= before) return true
      // Avoid refilling the disk on every rejected write.
      if (wasFull && disk.freeBytes() < bytes - before) return false
      // Random bytes, because a compressing file system would not allocate space for zeros.
      filler ??= randomBytes(chunkBytes)
      try {
        while (reservedBytes < bytes) {
          const chunk = wasFull ? filler.subarray(0, bytes - reservedBytes) : filler
          fs.appendFileSync(reservePath, chunk, { mode: 0o600 })
          reservedBytes += chunk.length
        }
        return true
      } catch (error) {
        disk.shrinkTo(before)
        const { code } = error as NodeJS.ErrnoException
        if (code !== 'ENOSPC' && code !== 'EDQUOT') throw error
        wasFull = true
        return false
      }
    },
  }
  let reservedBytes = disk.sizeOf(reservePath)
  return {
    ensure(addedRowBytes) {
      const growthBytes = disk.growthBytes()
      const rowBytes = Math.max(largestRowBytes, addedRowBytes ?? 0)
      const usesHeadroom = addedRowBytes === null || (disk.isLow() && disk.hasFreePages(rowBytes))
      if (usesHeadroom && growthBytes === 0) return
      if (!(usesHeadroom && disk.isLow()) && disk.growTo(growthBytes + disk.headroom(rowBytes))) {
        largestRowBytes = rowBytes
      } else if (!usesHeadroom || !disk.growTo(growthBytes)) {
        throw Object.assign(new Error('disk is full'), { errcode: sqliteFull })
      }
    },
    reclaim(addsRows) {
      wasFull = true
      try {
        const logBytes = disk.sizeOf(`${path}-wal`)
        const logShare = disk.logShare(largestRowBytes)
        const keptBytes = Math.min(
          reservedBytes - disk.growthBytes(),
          disk.headroom(largestRowBytes),
        )
        const usesHeadroom = !addsRows || disk.hasFreePages(largestRowBytes)
        disk.shrinkTo(keptBytes - (usesHeadroom ? Math.max(0, logShare - logBytes) : 0))
        // Do not truncate a small log: another program could take the freed space.
        const isLogLarge = logBytes > 4 * logShare
        database.exec(`PRAGMA wal_checkpoint(${isLogLarge ? 'TRUNCATE' : 'RESTART'})`)
        if (isLogLarge) disk.refill()
      } catch {
        // The retried statement will report the full disk.
      }
    },
    isDiskLow: disk.isLow,
    close() {
      try {
        // If no transaction has run, another process may own the files, so leave the reserve alone.
        if (pageCount === undefined) return
        disk.shrinkTo(Math.min(reservedBytes - disk.growthBytes(), disk.headroom(largestRowBytes)))
        database.close()
        if (wasFull) disk.refill()
      } catch {
        // Ignore the error: the next process adjusts the reserve.
      } finally {
        if (database.isOpen) database.close()
      }
    },
  }
}
