/** The parameters of the statements that insert jobs. */

import type { MessageToStore } from '@nodosum/kernel'
import { asciiJson } from '@nodosum/kernel/internal'
import { runAtOf } from '../message-rows.ts'
import { fastCompression, keyColumn, type SqlSettings } from './postgres-sql.ts'
import { rateValueOf } from './rate-column.ts'

/** Returns the payloads and the rows for `insertRows`. @param terms further values for each row, from index 15 */
export function insertValues(
  messages: readonly MessageToStore[],
  terms: readonly (readonly unknown[])[] = [],
): [Buffer, string] {
  let start = 1
  const rows = messages.map((message, index) => {
    const { id, application, envelope, payload, attempts, placement, failures = [] } = message
    const { route = 'unrouted', priority = 0, isRunning = false, orderingKey } = placement ?? {}
    start += payload.length
    return [
      id,
      application,
      envelope,
      start - payload.length,
      payload.length,
      Math.round(message.acceptedMs),
      Math.round(message.expiresMs),
      Math.round(message.dueMs),
      attempts,
      failures.length === 0 ? '[]' : asciiJson(JSON.stringify(failures)),
      route,
      priority,
      isRunning,
      runAtOf(message),
      orderingKey === undefined ? null : keyColumn(orderingKey),
      ...(terms[index] ?? []),
      rateValueOf(placement?.groupLimit),
      placement?.groupLimit?.key,
      placement?.groupLimit?.max,
    ]
  })
  return [Buffer.concat(messages.map(({ payload }) => payload)), JSON.stringify(rows)]
}

/**
 * Inserts a batch of ready jobs that differ only in their ids, payloads and times, and sends the rest once (benchmark `postgres-jobs`).
 * `$1` is the cluster, and `alikeValues` returns the others. Not for the app's transaction.
 */
export function insertAlikeSql(settings: SqlSettings): string {
  return `WITH added AS (${insertAlikeRows(settings)} WHERE ${fastCompression(settings)} RETURNING position)
    SELECT string_agg(position::text, ',' ORDER BY position) AS positions FROM added`
}

/** The insert of that statement, before its WHERE clause. */
export function insertAlikeRows({ schema, clusterSql }: SqlSettings): string {
  return `INSERT INTO ${schema}.messages (cluster, application, route, envelope, priority, id, payload,
      accepted_ms, expires_ms, due_ms, attempts)
    SELECT ${clusterSql}, $2::text, $3::text, $4::text, $5::int, id, substring($6::bytea FROM start FOR bytes),
      accepted_ms, expires_ms, 0, 0
    FROM unnest(string_to_array($7::text, chr(10)), $8::text::int[], $9::text::int[], $10::text::bigint[],
      $11::text::bigint[]) AS job (id, start, bytes, accepted_ms, expires_ms)`
}

/** Returns null unless the batch has several jobs, and all are alike. */
export function alikeValues(messages: readonly MessageToStore[]): unknown[] | null {
  const [first] = messages
  if (!first?.placement || messages.length === 1) return null
  const { application, envelope } = first
  const { route, priority } = first.placement
  const isAlike = (one: MessageToStore): boolean =>
    one.envelope === envelope &&
    one.application === application &&
    one.placement?.route === route &&
    one.placement.priority === priority
  if (!messages.every((one) => isAlike(one) && isPlain(one))) return null
  const list = (numberOf: (one: MessageToStore) => number): string =>
    `{${messages.map(numberOf).join()}}`
  let end = 1
  return [
    application,
    route,
    envelope,
    priority,
    Buffer.concat(messages.map(({ payload }) => payload)),
    messages.map(({ id }) => id).join('\n'),
    list(({ payload }) => {
      end += payload.length
      return end - payload.length
    }),
    list(({ payload }) => payload.length),
    list(({ acceptedMs }) => Math.round(acceptedMs)),
    list(({ expiresMs }) => Math.round(expiresMs)),
  ]
}

/** Whether the statement has all the columns that a job needs. */
function isPlain({ id, dueMs, attempts, failures, placement }: MessageToStore): boolean {
  if (dueMs !== 0 || attempts !== 0 || failures?.length || id.includes('\n')) return false
  return !placement?.isRunning && placement?.orderingKey === undefined && !placement?.groupLimit
}
