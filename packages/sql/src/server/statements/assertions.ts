import type { Clock } from '@ottla/platform'
import { type RegistryClient, RegistryClientError } from '@ottla/serdes'
import { SqlError } from '../../errors.ts'
import { fetchSubjects } from '../../formats/registry-schemas.ts'
import type { StatementOf } from '../../syntax/statement.ts'
import { describeTopic } from '../cluster/kafka-cluster.ts'
import type { ServiceContext } from '../service-context.ts'
import { ServiceError } from '../service-error.ts'
import type { Entity } from './entity.ts'
import type { Session } from './session.ts'

const TIMEOUT_MS_MAX = 600_000
const RETRY_MS = 100

export async function assertTopic(
  statement: StatementOf<'assertTopic'>,
  { caller, settings }: Session,
  signal: AbortSignal,
): Promise<Entity> {
  const { topic, exists, properties, timeoutMs = settings.get('ksql.assert.topic.default.timeout.ms') } = statement
  for (const { name, value, position } of properties) {
    if (['PARTITIONS', 'REPLICAS'].includes(name.toUpperCase()) && /^\d+$/.test(value) && exists) continue
    throw new SqlError('invalid-property', `ASSERT cannot check ${name} = ${value}.`, {
      position,
      hint: 'It checks the number of PARTITIONS and REPLICAS of a topic that exists.',
    })
  }
  await retryUntilTrue(caller.client.clock, { timeoutMs, signal }, async () => {
    const partitions = (await describeTopic(caller.client, topic))?.partitions
    if (partitions === undefined) return exists ? `The topic ${topic} does not exist.` : undefined
    if (!exists) return `The topic ${topic} exists.`
    const mismatches = properties.flatMap(({ name, value }) => {
      const actual = name.toUpperCase() === 'PARTITIONS' ? partitions.length : partitions[0]?.replicas.length
      return actual === Number(value) ? [] : `The topic ${topic} has ${actual} ${name.toLowerCase()}, not ${value}.`
    })
    return mismatches.join(' ') || undefined
  })
  return { '@type': 'assert_topic', topicName: topic, exists }
}

export async function assertSchema(
  statement: StatementOf<'assertSchema'>,
  { caller, settings }: Session,
  { registry, permissions }: ServiceContext,
  signal: AbortSignal,
): Promise<Entity> {
  const { subject, id, exists, timeoutMs = settings.get('ksql.assert.schema.default.timeout.ms') } = statement
  if (registry === undefined)
    throw new SqlError('no-registry', 'ASSERT SCHEMA needs a schema registry.', {
      hint: 'Set ksql.schema.registry.url.',
    })
  if (subject === undefined && id === undefined)
    throw new SqlError('syntax', 'ASSERT SCHEMA needs a SUBJECT, an ID or both.')
  const isVisible = () =>
    subject === undefined ? permissions.allowsSchema(caller, registry, id!) : permissions.allowsSubject(caller, subject)
  const name = `The schema with ${[subject !== undefined && `subject ${subject}`, id !== undefined && `id ${id}`].filter(Boolean).join(' and ')}`
  await retryUntilTrue(caller.client.clock, { timeoutMs, signal }, async () =>
    ((await isVisible()) && (await hasSchema(registry, subject, id))) === exists
      ? undefined
      : `${name} ${exists ? 'does not exist' : 'exists'}.`,
  )
  return { '@type': 'assert_schema', subject: subject ?? null, id: id ?? null, exists }
}

async function hasSchema(
  registry: RegistryClient,
  subject: string | undefined,
  id: number | undefined,
): Promise<boolean> {
  try {
    if (id === undefined) return (await registry.latest(subject!)) !== undefined
    const subjects = await fetchSubjects(registry, id)
    return subject === undefined ? subjects.length > 0 : subjects.includes(subject)
  } catch (error) {
    if (error instanceof RegistryClientError && error.status === 404) return false
    throw error
  }
}

/** Calls `findProblem` until it reports no problem. Throws the last problem at the timeout. */
async function retryUntilTrue(
  clock: Clock,
  { timeoutMs, signal }: { timeoutMs: number; signal: AbortSignal },
  findProblem: () => Promise<string | undefined>,
): Promise<void> {
  if (timeoutMs > TIMEOUT_MS_MAX)
    throw new SqlError('limit-exceeded', `The TIMEOUT of ASSERT can be ${TIMEOUT_MS_MAX / 60_000} minutes at most.`)
  const deadlineMs = clock.monotonicMs() + timeoutMs
  for (let problem = await findProblem(); problem !== undefined; problem = await findProblem()) {
    const leftMs = deadlineMs - clock.monotonicMs()
    if (leftMs <= 0) throw new ServiceError('assertionFailed', problem)
    await clock.sleep(Math.min(RETRY_MS, leftMs), signal)
  }
}
