import type { Account as AccountTotals } from '@nodosum/admin'
import { list } from '../format/names.ts'
import { count } from '../format/quantities.ts'
import { accountSummary } from '../summaries/account.ts'

/** The delivery totals: how many calls were accepted, and their outcomes. */
export function Account({ account }: { account: AccountTotals }) {
  const { accepted, delivered, rejected, expired, unknown, unknownNew, inFlight, ended } = account
  const unknownRecent = unknownNew + (account.abandoned ?? 0)
  const terms = [
    { sign: '', value: accepted, name: 'accepted', note: 'requests, messages and jobs' },
    { sign: '=', value: delivered, name: 'delivered', note: 'reached a handler' },
    { sign: '+', value: rejected, name: 'rejected', note: 'the sender got an error' },
    { sign: '+', value: expired, name: 'expired', note: 'past their deadline' },
    { sign: '+', value: unknown, name: 'unknown', note: 'contact was lost first' },
    { sign: '+', value: inFlight, name: 'in flight', note: 'now' },
  ]
  return (
    <div class="account" id="account">
      <div class="figure">
        <h3>Unknown outcomes</h3>
        <b class={unknownNew > 0 ? 'failed' : undefined}>
          {count(unknownRecent)}
          <span class="unit">{'\u00a0in 15\u00a0min'}</span>
        </b>
        <small>{accountSummary(account)}</small>
        <small>requests that timed out count as expired; topics are not counted</small>
        <small>a job counts once, when its handler first returns or throws</small>
        <small>the totals drop a process 15&nbsp;min after it ends</small>
        {ended.length > 0 && <small>includes the last stats of {list(ended)}</small>}
      </div>
      <ol class="terms">
        {terms.map(({ sign, value, name, note }) => (
          <li key={name}>
            <span class="sign">{sign}</span>
            <div>
              <b class={name === 'unknown' && unknownNew > 0 ? 'failed' : undefined}>
                {count(value)}
              </b>
              <span>{name}</span>
              <small>{note}</small>
            </div>
          </li>
        ))}
      </ol>
    </div>
  )
}
