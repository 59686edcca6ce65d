import { NodosumError, type StoredMessage } from '@nodosum/kernel'
import { ByteReader } from '@nodosum/kernel/internal'
import { PermanentError, RetryAfterError } from '@nodosum/messaging'
import { describe, expect, it } from 'vitest'
import { errorOf, jobFailure, unconfirmed } from '../../../messaging/src/base/failure.ts'
import {
  decodeFailure,
  type Failure,
  failureBody,
} from '../../../messaging/src/wire/message-frames.ts'
import { message } from '../../../store/src/conformance/messages.ts'
import {
  endingOf,
  interruptionError,
  isRedelivered,
  refusalError,
  unservedError,
} from '../../src/attempts/job-frames.ts'
import type { Interruption } from '../../src/engine/ending.ts'

const stored: StoredMessage = { ...message('a'), position: 1, attempts: 1, failures: [] }
const failedWith = (code: string): StoredMessage => ({
  ...stored,
  failures: [{ atMs: 1_000, code, message: '' }],
})

describe('isRedelivered', () => {
  it('is true only if a handler may have received the message before', () => {
    expect(isRedelivered(stored)).toBe(false)
    expect(isRedelivered(failedWith('ERR_NODOSUM_NO_TARGET'))).toBe(false)
    expect(isRedelivered(failedWith('ERR_NODOSUM_REMOTE_ERROR'))).toBe(true)
    expect(isRedelivered({ ...stored, attempts: 2 })).toBe(true)
  })
})

const frameOf = (thrown: unknown) =>
  decodeFailure(new ByteReader(failureBody(jobFailure(thrown)))) as Failure
const received = (thrown: unknown) => endingOf(errorOf(frameOf(thrown), 'worker'))
const postponed = {
  code: 'ERR_NODOSUM_CANCELLED',
  remoteCode: 'NODOSUM_POSTPONED',
  retryAfterMs: 7,
}
const later = { kind: 'postponed', delayMs: 7 } as const

describe('an ending', () => {
  // The frames are those of the last release.
  it.each<[Interruption, object]>([
    [{ ...later, why: 'requested', run: { isRequested: true, steps: 3 } }, postponed],
    [{ ...later, why: 'drain', run: {} }, postponed],
    [
      { ...later, why: 'key-busy' },
      { ...postponed, data: undefined },
    ],
    [{ kind: 'stopped' }, { code: 'ERR_NODOSUM_CANCELLED', remoteCode: 'NODOSUM_STOPPED' }],
    [
      { kind: 'returned', why: 'key-moved' },
      { code: '', remoteCode: 'NODOSUM_KEY_MOVED', name: 'Error' },
    ],
    [
      { kind: 'returned', why: 'shutdown' },
      { code: '', remoteCode: 'NODOSUM_KEY_MOVED', name: 'JobReturned' },
    ],
  ])('%j reaches the holder unchanged', (interruption, frame) => {
    expect(frameOf(interruptionError(interruption))).toMatchObject(frame)
    expect(received(interruptionError(interruption))).toMatchObject(interruption)
  })

  it.each([
    [new TypeError('no'), { kind: 'failed', isPermanent: false, error: { name: 'TypeError' } }],
    [new PermanentError('no'), { kind: 'failed', isPermanent: true }],
    [new RetryAfterError(7), { kind: 'failed', retryAfterMs: 7 }],
    [refusalError('ERR_NODOSUM_PAYLOAD_INVALID', 'no fit'), { kind: 'failed' }],
    [refusalError('ERR_NODOSUM_OVERLOAD', 'busy'), { kind: 'refused', retryAfterMs: 100 }],
    [refusalError('ERR_NODOSUM_NO_HANDLER', 'none'), { kind: 'refused', needsOtherNode: false }],
    [unservedError('not from you'), { kind: 'refused', needsOtherNode: true }],
  ])('follows from %s', (thrown, ending) => {
    expect(received(thrown)).toMatchObject(ending)
  })

  it.each([
    ['ERR_NODOSUM_CONNECTION_LOST', false],
    ['ERR_NODOSUM_SHUT_DOWN', true],
  ] as const)('is unknown after %s', (code, isOrderly) => {
    const error = unconfirmed('worker', 'its session ended', new NodosumError(code, 'ended'))
    expect(endingOf(error)).toMatchObject({ kind: 'unknown', isOrderly })
  })
})
