import { type Gap, GapLedger, type GapPolicy } from '@ottla/platform/gaps'
import { COMMAND_VERSION, type Command } from '../../catalog/command.ts'

/** Every server applies these in order, so all have the same gaps. */
export type GapEvent = { readonly queryId: string } & (
  | { readonly gap: Gap; readonly policy: GapPolicy; readonly timeMs: number }
  | { readonly acknowledgedId: string }
)

export interface GapCommand extends Command {
  readonly commandId: string
  readonly message: string
  readonly gapEvent: GapEvent
}

/** Wraps an event in a command that changes nothing, so that servers of earlier releases pass over it. */
export function toGapCommand(gapEvent: GapEvent): GapCommand {
  const change = { kind: 'controlQueries', action: 'RESUME', ids: [] } as const
  return { version: COMMAND_VERSION, statement: '', change, commandId: 'gaps', message: '', gapEvent }
}

/** The gaps of a service's queries, as of the last applied command. */
export class StoredGaps {
  readonly #ledgers = new Map<string, GapLedger>()
  #eventMs = 0

  of(queryId: string): GapLedger {
    const ledger = this.#ledgers.get(queryId) ?? new GapLedger({ clock: { now: () => this.#eventMs } })
    this.#ledgers.set(queryId, ledger)
    return ledger
  }

  apply(event: GapEvent): void {
    if ('acknowledgedId' in event) return void this.of(event.queryId).acknowledge(event.acknowledgedId)
    this.#eventMs = event.timeMs
    this.of(event.queryId).report(event.gap, event.policy)
  }

  delete(queryId: string): void {
    this.#ledgers.delete(queryId)
  }
}
