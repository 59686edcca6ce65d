import type { NodosumError } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import { toOwnedPayload } from '@nodosum/kernel/codec/internal'
import { allOrThrow } from '../base/send-to-each.ts'
import { isRule, keyOf, type Target, type TargetRule } from '../base/target.ts'
import { encodeHeaders } from '../wire/envelope.ts'
import { type Choice, canaryDraw, chooseByRule, routingFor } from './choose-node.ts'
import { type Fields, KeyedSends } from './keyed-sends.ts'
import type { SendSettings } from './peer-lane.ts'
import { RoutedSend, type Routes } from './routed-send.ts'

/** Takes the encoded messages of one lane to the nodes that their targets select. */
export class MessageRouter {
  readonly routes: Routes
  readonly #keyed: KeyedSends

  constructor(routes: Routes) {
    this.routes = routes
    this.#keyed = new KeyedSends(routes)
  }

  close(error: NodosumError): void {
    this.#keyed.close(error)
  }

  send(
    to: Target,
    encoded: EncodedPayload,
    extra: Fields,
    settings: SendSettings,
  ): Promise<string | readonly string[]> {
    if (isRule(to)) return this.#sendByRule(to, encoded, extra, settings)
    const headers = encodeHeaders(extra)
    if (typeof to === 'string') return this.routes.laneTo(to).send(encoded, headers, settings)
    return this.#sendToEach(to, encoded, headers, settings)
  }

  #sendByRule(
    rule: TargetRule,
    encoded: EncodedPayload,
    extra: Fields,
    settings: SendSettings,
  ): Promise<string> {
    const { environment, handlers, loadOf } = this.routes
    const { application, policy } = handlers
    const draw = canaryDraw(rule, environment)
    // Messages also avoid nodes whose request circuit breaker is open.
    const { avoided } = policy
    const key = keyOf(rule)
    if (key !== null) {
      const choose = (isCommitted: boolean): Choice =>
        chooseByRule(
          rule,
          application,
          routingFor(extra.idempotencyKey ?? undefined, environment),
          isCommitted ? { ...avoided, isCommitted } : avoided,
          draw,
          loadOf,
        )
      return this.#keyed.send(key, choose, encoded, extra, settings)
    }
    const method = extra.method ?? null
    const known = policy.avoidedBy(policy.messageRoutes, method)
    const { node } = chooseByRule(rule, application, environment, known, draw, loadOf)
    const payload = toOwnedPayload(encoded)
    const headers = encodeHeaders(extra)
    const message = {
      rule,
      method,
      draw,
      payload,
      headers,
      settings,
      call: null,
      id: null,
      tried: null,
      refusals: 0,
      wasOfferedHere: false,
    }
    return new RoutedSend(message, node, this.routes).send()
  }

  sendWhenFresh(
    to: Target,
    payload: EncodedPayload,
    extra: Fields,
    settings: SendSettings,
  ): Promise<string | readonly string[]> {
    const fields = { ...extra, headers: extra.headers && { ...extra.headers } }
    return this.routes.environment.view.whenFresh(
      settings.timeoutMs,
      settings.signal,
      (timeoutMs) => this.send(to, payload, fields, { ...settings, timeoutMs }),
    )
  }

  async #sendToEach(
    to: readonly string[],
    encoded: EncodedPayload,
    headers: Uint8Array | null,
    settings: SendSettings,
  ): Promise<readonly string[]> {
    // Copy the payload once for all nodes, in case some sends are queued.
    const payload = toOwnedPayload(encoded)
    const nodes = [...to]
    const sends = nodes.map((node) => this.routes.laneTo(node).send(payload, headers, settings))
    return await allOrThrow(nodes, sends)
  }
}
