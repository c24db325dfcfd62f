import type { Step } from '../recorded.ts'
import type { Trial } from './random-program.ts'

/** A difference that docs/migrate/streams-differences.md describes. */
export interface KnownDifference {
  readonly reason: string
  /** Changes a program as little as possible, so that this difference cannot occur. */
  avoid(trial: Trial): Trial
}

type Store = Record<string, unknown> | undefined

const DAY_MS = 86_400_000
const CACHE = 'statestore.cache.max.bytes'

function changeSteps(change: (step: Step, parent: Step | undefined, trial: Trial) => Step | undefined) {
  return (trial: Trial): Trial => {
    const parentOf = (step: Step) => trial.program.find(({ as }) => as === step.on)
    return { ...trial, program: trial.program.map((step) => change(step, parentOf(step), trial) ?? step) }
  }
}

function keepRepartitionsIf(isAffected: (step: Step, program: readonly Step[]) => boolean) {
  return (trial: Trial): Trial => {
    const { config, program } = trial
    if (!('topology.optimization' in config) || !program.some((step) => isAffected(step, program))) return trial
    const optimization = 'reuse.ktable.source.topics,single.store.self.join'
    return { ...trial, config: { ...config, 'topology.optimization': optimization } }
  }
}

const isInMemory = ({ config }: Trial) => 'dsl.store.suppliers.class' in config
const isTableJoin = (step: Step, { program }: Trial) =>
  /join$/i.test(step.op) && isTable(program.find(({ as }) => as === step.on)!, program)

function isTable(step: Step, program: readonly Step[]): boolean {
  if (/^(table|toTable|count|reduce|aggregate)$/.test(step.op)) return true
  return step.on !== undefined && step.op !== 'toStream' && isTable(program.find(({ as }) => as === step.on)!, program)
}

/** Returns whether a later table step uses the old values in the updates of a step. */
function hasOldValueReader(step: Step, program: readonly Step[]): boolean {
  return program
    .filter(({ on, op }) => on === step.as && op !== 'toStream' && op !== 'emitStrategy')
    .some((child) => /^(suppress|filter|filterNot|groupBy)$/.test(child.op) || hasOldValueReader(child, program))
}

/** Returns the step, and the steps before it whose history it keeps. A store without a name is not created for these. */
function listHistorySteps(name: string | undefined, program: readonly Step[]): Step[] {
  const step = program.find(({ as }) => as === name)!
  const { name: storeName, supplier } = (step.store as Store) ?? {}
  const keepsHistory = /^(mapValues|filter|filterNot|transformValues)$/.test(step.op) && !storeName && !supplier
  return [step, ...(keepsHistory ? listHistorySteps(step.on, program) : [])]
}

/** Makes every record after a restart newer than all records before it. */
function advanceTimeAtRestarts(trial: Trial): Trial {
  let [latestMs, floorMs] = [-1, -1]
  const input = trial.input.map((entry) => {
    if (entry.restart) floorMs = latestMs + 1
    if (entry.topic === undefined) return entry
    const timestamp = Math.max(entry.timestamp, floorMs)
    latestMs = Math.max(latestMs, timestamp)
    return { ...entry, timestamp }
  })
  return { ...trial, input }
}

export const knownDifferences: readonly KnownDifference[] = [
  {
    reason: 'Kafka loses final results that an in-memory store has expired',
    avoid: changeSteps((step, parent, trial) => {
      if (parent?.op !== 'emitStrategy' || !isInMemory(trial)) return undefined
      return { ...step, store: { ...(step.store as Store), retentionMs: DAY_MS } }
    }),
  },
  {
    reason: "Kafka reports an aggregate's initial value as the old value of a new key",
    avoid: changeSteps((step, parent, { program }) => {
      if (step.op !== 'count' && step.op !== 'aggregate') return undefined
      const group = parent!.op === 'cogroup' ? program.find(({ as }) => as === parent!.group)! : parent!
      if (!group.op.startsWith('groupBy') || isTable(group, program)) return undefined
      return { op: 'reduce', on: group.as!, as: step.as!, fn: 'plus', store: step.store }
    }),
  },
  {
    reason: 'Kafka 4.4 logs optional headers for the old values in the buffer of suppress',
    avoid: (trial) =>
      'dsl.store.format' in trial.config && trial.program.some(({ op }) => op === 'suppress')
        ? { ...trial, config: { ...trial.config, 'dsl.store.format': 'DEFAULT' } }
        : trial,
  },
  {
    reason: 'Kafka fails at a null key in a left join with a grace period',
    avoid: changeSteps((step) => (step.joined === undefined ? undefined : { ...step, op: 'join' })),
  },
  {
    reason: 'Kafka moves a repartition in front of a processor that changes the key',
    avoid: keepRepartitionsIf(({ op }) => op === 'process'),
  },
  {
    reason: 'Kafka drops null keys for a branch that moves behind a merged repartition',
    avoid: keepRepartitionsIf(
      ({ op, as }, program) =>
        /^(filter|filterNot|peek|join|leftJoin)$/.test(op) &&
        program.filter(({ on, other }) => on === as || other === as).length > 1,
    ),
  },
  {
    reason: "Kafka's cache returns windows and sessions that the store has expired",
    avoid: changeSteps((step, parent, { program }) => {
      const [own] = (step.ownStores ?? []) as Store[]
      if (own?.retentionMs !== undefined && own.caching)
        return { ...step, ownStores: [{ ...own, retentionMs: DAY_MS }] }
      const isCogrouped = program.some(({ as, op }) => as === parent?.on && op === 'cogroup')
      if (parent?.op !== 'windowedBy' || step.store === undefined || !(parent.type === 'session' || isCogrouped))
        return undefined
      return { ...step, store: { ...(step.store as Store), caching: false } }
    }),
  },
  {
    reason: 'Kafka computes the old value of a stored table join again, and can get one that it never emitted',
    avoid: changeSteps((step, _parent, trial) => {
      if (step.foreignKey !== undefined || !isTableJoin(step, trial)) return undefined
      return { ...step, store: undefined }
    }),
  },
  {
    reason: 'in Kafka, a join still sees the earlier value of a row while suppress emits the new one',
    avoid: changeSteps((step, _parent, { program }) => {
      const inputs = program.flatMap(({ on, other }) => [on, other]).filter((name) => name !== undefined)
      if (step.until !== 'timeLimit' || new Set(inputs).size === inputs.length) return undefined
      return { op: 'mapValues', on: step.on!, as: step.as!, fn: 'text' }
    }),
  },
  {
    reason: 'Kafka leaves a stale result after a join has read a row that a cache never reports',
    avoid: (trial) =>
      trial.program.some((step) => isTableJoin(step, trial))
        ? { ...trial, config: { ...trial.config, [CACHE]: 0 } }
        : trial,
  },
  {
    reason: 'Kafka leaves a stale result after a foreign-key join has dropped a deletion',
    avoid: changeSteps((step) => (step.foreignKey === undefined ? undefined : { ...step, op: 'leftJoin' })),
  },
  {
    reason: 'Kafka reports no old value when it updates an uncached session of one instant',
    avoid: changeSteps((step, _parent, { program }) =>
      step.type === 'session' && hasOldValueReader(step, program)
        ? { ...step, type: 'tumbling', sizeMs: step.gapMs, gapMs: undefined }
        : undefined,
    ),
  },
  {
    reason: 'Kafka drops the repeated deletes of a versioned table after a step that has serdes but no store',
    avoid: changeSteps((step, _parent, { program }) => {
      const isAffected = program.some(({ op, on }) => {
        const steps = /^filter(Not)?$/.test(op) ? listHistorySteps(on, program) : []
        const supplier = (steps.pop()?.store as Store)?.supplier as Store
        return supplier?.historyMs !== undefined && steps.includes(step)
      })
      return isAffected ? { ...step, store: undefined } : undefined
    }),
  },
  {
    reason: 'Ottla subscribes again for a row of a foreign-key join that is not newer than the last restart',
    avoid: (trial) =>
      trial.program.some(({ foreignKey }) => foreignKey !== undefined) ? advanceTimeAtRestarts(trial) : trial,
  },
]
