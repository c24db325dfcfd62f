import { messageOf } from '@ottla/platform'
import { InputError } from '@ottla/record-io'
import { isUnknownTopic } from '../topics.ts'
import type { Adapter, Services, Step } from './adapter.ts'
import type { Plan } from './plan.ts'

const FAILURES_SHOWN_MAX = 20
const VISIBLE_WITHIN_MS = 60_000
const POLL_MS = 100

/**
 * Applies a plan, and stops after the first batch in which a step fails. The steps that have succeeded stay applied, so
 * the next plan has only the others.
 */
export async function applyChanges(services: Services, plan: Plan): Promise<void> {
  const { steps, problems, declaration } = plan
  if (problems.length > 0) throw new InputError([...problems, 'nothing was changed'].join('\n'))
  const failures: string[] = []
  let appliedCount = 0
  for (let next = 0; next < steps.length && failures.length === 0;) {
    const { adapter, step: first } = steps[next]!
    const isAlike = (index: number) =>
      steps[index]?.adapter === adapter && (steps[index].step.action === 'delete') === (first.action === 'delete')
    const batch: Step[] = []
    while (isAlike(next)) batch.push(steps[next++]!.step)
    await adapter.apply(services, batch, ({ at, action, name, label = name }, error) => {
      if (error === undefined) appliedCount += 1
      else if (failures.length < FAILURES_SHOWN_MAX)
        failures.push(
          `${at ? `${at()}: ` : ''}${declaration.redact(`cannot ${action} ${adapter.kind} ${label}: ${messageOf(error)}`)}`,
        )
    })
    if (failures.length === 0 && adapter.service === 'client') await untilVisible(services, plan, adapter, batch)
  }
  if (failures.length === 0) return
  throw new InputError(
    [
      ...failures,
      `${appliedCount} of ${steps.length} changes were applied; applying again continues with the rest`,
    ].join('\n'),
  )
}

/** The controller responds before the brokers know of a change, which the next step or the next plan may need. */
async function untilVisible(
  services: Services,
  { declaration, options }: Plan,
  adapter: Adapter,
  batch: readonly Step[],
): Promise<void> {
  const { clock } = services.client
  const names = new Set(batch.map(({ name }) => name))
  const findPending = (state: unknown) => {
    // The plan has reported its findings already.
    const findings = { problem() {}, warn() {} }
    const pending =
      batch[0]!.action === 'delete'
        ? adapter.undeclared(declaration, state).map(({ step }) => step)
        : adapter.plan(declaration, state, { ...options, rotate: false }, findings)
    return pending.find(({ name }) => names.has(name))
  }
  for (const deadlineMs = clock.now() + VISIBLE_WITHIN_MS; ; await clock.sleep(POLL_MS)) {
    const pending = await adapter
      .read(services, declaration, 'declared')
      .then(findPending, (error: unknown) => (isUnknownTopic(error) ? batch[0] : Promise.reject(error)))
    if (pending === undefined) return
    if (clock.now() > deadlineMs)
      throw new InputError(
        `the cluster has accepted the change of ${adapter.kind} ${pending.name}, but does not show it after ${VISIBLE_WITHIN_MS / 1000} s`,
      )
  }
}
