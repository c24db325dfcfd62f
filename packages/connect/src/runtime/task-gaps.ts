import { ConnectError } from '@ottla/connect-data'
import type { Clock } from '@ottla/platform'
import {
  formatGap,
  freeTextGap,
  type Gap,
  GapLedger,
  type GapPolicy,
  gapKinds,
  gapSections,
} from '@ottla/platform/gaps'
import { parseTaskSettings } from '../settings/worker-settings.ts'
import { redact } from './redaction.ts'
import type { TaskLaunch } from './task.ts'

const LOSSES_MAX = 1_000

/** Whether a gap concerns single values. The other gaps of a field affect most of its values, and are accepted once. */
export const isChangedValue = ({ code }: Gap) => code === 'VALUE_OUT_OF_RANGE' || code === 'VALUE_REPLACED'

/** Returns the gaps of a connector's call of `reportGap`. */
export function toGaps(given: Gap | readonly Gap[] | string, isCertain = true): Gap[] {
  return typeof given === 'string' ? [freeTextGap(given, isCertain)] : [given].flat()
}

export function redactGap(gap: Gap, secrets: readonly string[]): Gap {
  if (secrets.length === 0) return gap
  const hide = (text: string | undefined) => text && redact(text, secrets)
  return { ...gap, subject: redact(gap.subject, secrets), detail: hide(gap.detail), remedy: hide(gap.remedy) }
}

export function stopError(message: string, hasOwnSetting = false): ConnectError {
  return new ConnectError(
    `${message}. The task has stopped at this gap. To let it pass, run ottla gaps, and acknowledge the gap${hasOwnSetting ? '' : ', or set task.on.gap=continue'}`,
  )
}

export function policyOf(worker: object, connector: object): GapPolicy {
  return parseTaskSettings(worker, connector)['task.on.gap'].toLowerCase() as GapPolicy
}

type Scope = Pick<TaskLaunch, 'spec' | 'host' | 'logger'> & { readonly clock: Clock; fail(error: unknown): void }

/** Connects a task to its connector's ledger, and fails the task if the ledger says so. */
export class TaskGaps {
  /** The error with which the task has stopped at a gap. */
  stopError: ConnectError | undefined
  readonly #scope: Scope
  readonly #policy: GapPolicy
  /** The gaps at the task's start. The worker restarts a task that has stopped at one that was acknowledged since. */
  readonly #ledger: GapLedger
  readonly #losses: Gap[] = []
  /** The worker confirms a report only when the earlier ones are stored too. */
  #last: { readonly gap: Gap; readonly policy: GapPolicy; readonly stored: Promise<void> } | undefined

  constructor(scope: Scope) {
    this.#scope = scope
    this.#policy = policyOf(scope.spec.worker, scope.spec.connector)
    this.#ledger = new GapLedger({ clock: scope.clock, entries: scope.spec.gaps, forward: this.#send })
  }

  /**
   * Runs a write that makes the task's progress permanent, once all reported gaps are stored. A crash could otherwise
   * hide a gap that the task has passed. Rejects without that write if they cannot be stored.
   */
  afterStored<Result>(write: () => Promise<Result>): Promise<Result> {
    const last = this.#last
    return last === undefined ? write() : last.stored.catch(() => this.#send(last.gap, last.policy)).then(write)
  }

  /** Reports gaps. If the task must stop at any of them, it fails, even if its connector catches the error. */
  report(gaps: readonly Gap[], onGap?: GapPolicy): void {
    const stopping = gaps
      .map((gap) => redactGap(gap, this.#scope.spec.secrets))
      .filter(
        (gap) => this.#ledger.report(gap, onGap ?? this.#policy, { stopsIfPossible: onGap !== undefined }) === 'stop',
      )
    if (stopping.length === 0) return
    const error = stopError(formatGap(stopping[0]!), onGap !== undefined)
    this.stopError = error
    this.#scope.fail(error)
    throw error
  }

  /** Collects a gap of a converter or transform. Throwing inside those would count as a bad record. */
  readonly noteLoss = (loss: Gap | string): void => {
    if (this.#losses.length < LOSSES_MAX) this.#losses.push(typeof loss === 'string' ? freeTextGap(loss, false) : loss)
  }

  get hasLosses(): boolean {
    return this.#losses.length > 0
  }

  /** Reports the collected gaps as those of the record at this position. A dropped record has no values to lose. */
  reportLosses(at: string, isDropped: boolean): void {
    const losses = this.#losses.splice(0).filter(({ code }) => !(isDropped && code in gapSections.Values))
    this.report(losses.map((gap) => (gapKinds[gap.code].unit === 'record' ? { at, ...gap } : gap)))
  }

  readonly #send = (gap: Gap, policy: GapPolicy): Promise<void> => {
    const { host, logger } = this.#scope
    const stored = host.reportGap({ gap, policy })
    stored.catch((error: unknown) => logger.warn({ error }, 'could not store a gap; the next commit tries again'))
    this.#last = { gap, policy, stored }
    return stored
  }
}
