import { type Client, type ConfigChange, type ConfigSetting, succeeded } from '@ottla/client'
import { messageOf } from '@ottla/platform'
import { normalizeSetting } from '../../configs/resource-settings.ts'
import {
  type Adapter,
  type Findings,
  inBatches,
  type Report,
  type Risk,
  type Services,
  type Step,
  warnOfLeftovers,
} from '../adapter.ts'
import type { DeclaredQueue } from '../declaration.ts'
import { topicNamed } from '../graph.ts'
import { queueSettings as names } from '../queue-settings.ts'

interface QueueState {
  /** The settings that the group has, and those of its declaration that the broker knows. */
  readonly settings: ReadonlyMap<string, ConfigSetting>
  /** The topics that the group has read. They are listed only for `describe`. */
  readonly topics: readonly string[]
  /** Whether workers have passed some offset without the group having a start of its own. */
  readonly mayHaveSkipped: boolean
}

type Work = readonly ConfigChange[]

const ALTERNATIVES: Readonly<Record<string, string>> = {
  [names.attempts]: 'remove attempts',
  [names.delays]: 'set delays: false',
  [names.priorities]: 'set priorities: false',
  [names.deadLetterTopic]: 'set deadLetterTopic: false, and give the workers one',
}

/** A queue is the settings of a share group. Its topics are declared with the others. */
export const queues: Adapter<ReadonlyMap<string, QueueState>, Work> = {
  kind: 'queue',
  section: 'queues',
  service: 'client',

  async read({ client }, declaration, depth) {
    const topics = depth === 'all' ? await listShareGroups(client) : new Map<string, string[]>()
    const resources = [...declaration.queues.keys(), ...topics.keys()].map((name) => ({ type: 'group', name }) as const)
    if (resources.length === 0) return new Map()
    // Ottla's own settings are listed only if they are set, or asked for by name.
    const declared = new Set([...declaration.queues.values()].flatMap(({ config }) => Object.keys(config)))
    const listed = succeeded(await client.admin.configs.describe(resources))
    const named = succeeded(await client.admin.configs.describe(resources, { names: [...declared, names.start] }))
    const isNew = (index: number) => !listed[index]!.settings.some(({ source }) => source === 'group')
    const started = await listStarted(
      client,
      [...declaration.queues.keys()].filter((_, index) => isNew(index)),
    )
    return new Map(
      resources.map(({ name }, index) => {
        const settings = new Map([...listed[index]!.settings, ...named[index]!.settings].map((one) => [one.name, one]))
        return [name, { settings, topics: topics.get(name) ?? [], mayHaveSkipped: started.has(name) }]
      }),
    )
  },

  plan: (declaration, state, _options, findings) =>
    [...declaration.queues].flatMap(([name, queue]) => planQueue(name, queue, state.get(name)!, findings) ?? []),

  // A share group can have been set up by hand, and resetting its settings would drop or hurry its jobs.
  undeclared: () => [],

  uses: (declaration) =>
    [...declaration.queues].map(([name, { topic, deadLetterTopic }]) => ({
      name,
      reads: [topic, deadLetterTopic ?? []].flat().map(topicNamed),
    })),

  check(services, steps, context) {
    // Apache Kafka rejects a dead letter topic that does not exist yet.
    const checked = steps.map((step) => ({
      ...step,
      work: step.work.filter(({ name }) => name !== names.deadLetterTopic),
    }))
    return send(services, checked, true, ({ at, name }, error) => {
      if (error !== undefined) context.problem(at, `queue ${name}: ${messageOf(error)}`)
    })
  },

  apply: (services, steps, report) => send(services, steps, false, report),

  describe(state, findings) {
    const entries = [...state].flatMap(([name, queue]) => {
      if (queue.topics.length === 1) return [[name, describeQueue(queue)]]
      findings.warn(undefined, `the share group ${name} is left out, because it reads ${queue.topics.length} topics`)
      return []
    })
    return { queues: Object.fromEntries(entries) }
  },
}

/** Returns the offsets of the share groups that exist and match. */
async function readShareOffsets({ admin }: Client, matches: (groupId: string) => boolean) {
  const groups = (await admin.groups.list()).filter(
    ({ groupId, protocolType }) => protocolType === 'share' && matches(groupId),
  )
  return groups.length === 0 ? [] : admin.groups.share.offsets(groups.map(({ groupId }) => ({ groupId })))
}

/** Returns the topics of each share group. */
async function listShareGroups(client: Client): Promise<Map<string, string[]>> {
  const found = succeeded(await readShareOffsets(client, () => true))
  return new Map(found.map(({ groupId, offsets }) => [groupId, [...new Set(offsets.map(({ topic }) => topic))]]))
}

/** Returns the groups whose start offset has moved. One that does not exist or is hidden only gets no warning. */
async function listStarted(client: Client, names: readonly string[]): Promise<Set<string>> {
  const found = names.length === 0 ? [] : await readShareOffsets(client, (groupId) => names.includes(groupId))
  return new Set(
    found.flatMap((one) =>
      one.error === undefined && one.offsets.some((at) => at.error === undefined && at.startOffset > 0)
        ? one.groupId
        : [],
    ),
  )
}

function listOwnSettings({ settings }: QueueState): Map<string, string> {
  const own = [...settings.values()].filter(({ source }) => source === 'group')
  return new Map(own.map(({ name, value }) => [name, value ?? '']))
}

function planQueue(name: string, queue: DeclaredQueue, state: QueueState, findings: Findings): Step<Work> | undefined {
  const { at, config, optional } = queue
  const own = listOwnSettings(state)
  const leftovers = [...own.keys()].filter((setting) => !Object.hasOwn(config, setting))
  warnOfLeftovers(findings, at, `queue ${name}`, leftovers, 'null in groupConfig resets a setting')
  const changed = Object.entries(config).filter(([field, value]) => {
    const [setting, from] = [state.settings.get(field), own.get(field)]
    if (value === null) return from !== undefined
    if (setting !== undefined)
      return from === undefined || normalizeSetting(value, setting) !== normalizeSetting(from, setting)
    const missing = `queue ${name}: the broker has no group setting ${field}`
    if (optional.includes(field)) findings.warn(at, `${missing}, so jobs start without it; ${ALTERNATIVES[field]}`)
    else if (field !== names.copies) findings.problem(at, `${missing}; ${ALTERNATIVES[field] ?? 'check its name'}`)
    return false
  })
  if (changed.length === 0) return undefined
  if (state.mayHaveSkipped && config[names.start] === 'earliest')
    findings.warn(
      at,
      `queue ${name}: a worker ran before the queue was declared, and has skipped any jobs that were sent before its first start. To run all jobs of the topic, stop the workers and run ottla groups reset-offsets ${name} --topic ${queue.topic} --to-earliest --execute`,
    )
  const former = own.get(names.deadLetterTopic)
  if (former && queue.deadLetterTopic !== undefined && queue.deadLetterTopic !== former)
    findings.warn(
      at,
      `queue ${name}: its earlier dead letters stay in ${former}; ottla dead-letters list ${former} shows them`,
    )
  const stopsKeeping = changed.some(([field, value]) => field === names.deadLetterTopic && value === null)
  const risks: Risk[] = stopsKeeping ? [{ type: 'data-loss', reason: 'a job that keeps failing is then dropped' }] : []
  return {
    action: own.size === 0 ? 'create' : 'update',
    name,
    at,
    differences: changed.map(([field, value]) => ({ field, from: own.get(field), to: value ?? undefined })),
    risks,
    work: changed.map(([field, value]) =>
      value === null ? { name: field, operation: 'delete' } : { name: field, operation: 'set', value },
    ),
  }
}

/** Returns an entry whose plan is empty. What the fields of a queue cannot say goes into `groupConfig`. */
function describeQueue(state: QueueState) {
  const own = listOwnSettings(state)
  const take = <Value extends string>(setting: string, accepted?: readonly Value[]) => {
    const value = own.get(setting) as Value | undefined
    if (!value || accepted?.includes(value) === false) return undefined
    own.delete(setting)
    return value
  }
  const start = take(names.start, ['earliest', 'latest'])
  const attempts = take(names.attempts)
  const deadLetterTopic = take(names.deadLetterTopic) ?? false
  const [delays, priorities] = [names.delays, names.priorities].map((setting) => take(setting, ['true']) !== undefined)
  const unset = [
    ...(start === undefined ? [names.start] : []),
    ...(take(names.isolation, ['read_committed']) === undefined ? [names.isolation] : []),
    ...(deadLetterTopic && take(names.copies, ['true']) === undefined ? [names.copies] : []),
  ]
  own.delete(names.deadLetterTopic)
  const groupConfig = Object.fromEntries([...unset.map((setting) => [setting, null]), ...own])
  return {
    topic: state.topics[0]!,
    ...(start !== undefined && { start }),
    ...(attempts !== undefined && { attempts: Number(attempts) }),
    delays,
    priorities,
    deadLetterTopic,
    ...(Object.keys(groupConfig).length > 0 && { groupConfig }),
  }
}

function send({ client }: Services, steps: readonly Step<Work>[], validateOnly: boolean, report: Report) {
  return inBatches(
    steps.filter(({ work }) => work.length > 0),
    (batch) =>
      client.admin.configs.alter(
        batch.map(({ name, work }) => ({ resource: { type: 'group', name }, changes: work })),
        { validateOnly },
      ),
    report,
  )
}
