import { ConnectError } from '@ottla/connect-data'
import { type Clock, RecentMap } from '@ottla/platform'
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

/** A gap that occurs in every record reaches the worker this often. */
const REPEAT_MS = 60_000
const REMEMBERED_MAX = 1_000

/** Whether a gap concerns single values. The other gaps of a field affect most of its values, and are accepted once. */
export const isChangedValue = ({ code }: Gap) => code === 'VALUE_OUT_OF_RANGE' || code === 'VALUE_REPLACED'

const isOfOneRecord = (gap: Gap) => isChangedValue(gap) || gap.code === 'CHANGE_NOT_APPLIED'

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

type Scope = Pick<TaskLaunch, 'spec' | 'host'> & { readonly clock: Clock; fail(error: unknown): void }

/** Decides whether a task stops at a gap, and passes the gap to the worker. */
export class TaskGaps {
  /** The error with which the task has stopped at a gap. */
  stopError: ConnectError | undefined
  readonly #scope: Scope
  readonly #policy: GapPolicy
  /** The gaps at the task's start. The worker restarts a task that has stopped at one that was acknowledged since. */
  readonly #known: GapLedger
  readonly #sentMs = new RecentMap<number>({ sizeMax: REMEMBERED_MAX, idleMsMax: REPEAT_MS })
  readonly #losses: Gap[] = []
  #stored: Promise<unknown> = Promise.resolve()

  constructor(scope: Scope) {
    this.#scope = scope
    this.#policy = policyOf(scope.spec.worker, scope.spec.connector)
    this.#known = new GapLedger({ clock: scope.clock, entries: scope.spec.gaps })
  }

  /** Resolves when all reported gaps are stored. A commit waits for it, so that a crash cannot hide a passed gap. */
  get stored(): Promise<unknown> {
    return this.#stored
  }

  /** Reports gaps. If the task must stop at any of them, it fails, even if its connector catches the error. */
  report(gaps: readonly Gap[], onGap?: GapPolicy): void {
    const stopping = gaps.map((gap) => redactGap(gap, this.#scope.spec.secrets)).filter((gap) => this.#send(gap, onGap))
    if (stopping.length === 0) return
    const error = stopError(formatGap(stopping[0]!), onGap !== undefined)
    this.stopError = error
    this.#scope.fail(error)
    throw error
  }

  /** Collects a gap of a converter or transform. Throwing inside those would count as a bad record. */
  readonly noteLoss = (loss: Gap | string): void => {
    if (this.#losses.length < REMEMBERED_MAX)
      this.#losses.push(typeof loss === 'string' ? freeTextGap(loss, false) : loss)
  }

  get hasLosses(): boolean {
    return this.#losses.length > 0
  }

  /** Reports the collected gaps as those of the record at this position. A dropped record has no values to lose. */
  reportLosses(at: string, isDropped: boolean): void {
    const losses = this.#losses.splice(0).filter(({ code }) => !(isDropped && code in gapSections.Values))
    this.report(losses.map((gap) => (isOfOneRecord(gap) ? { at, ...gap } : gap)))
  }

  #send(gap: Gap, onGap: GapPolicy | undefined): boolean {
    const { clock, host } = this.#scope
    const mayStop = (onGap ?? (gapKinds[gap.code].isCertain ? this.#policy : 'continue')) === 'stop'
    if (mayStop && this.#known.isAcknowledged(gap)) return false
    const key = `${gap.code} ${gap.subject} ${isOfOneRecord(gap) ? '' : gap.at}`
    const nowMs = clock.monotonicMs()
    if (!mayStop && nowMs - (this.#sentMs.get(key, nowMs) ?? -Infinity) < REPEAT_MS) return false
    this.#sentMs.set(key, nowMs, nowMs)
    const sent = host.reportGap({ gap, policy: mayStop ? 'stop' : 'continue' })
    this.#stored = this.#stored.then(() => sent)
    return mayStop
  }
}
