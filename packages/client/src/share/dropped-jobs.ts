import type { Logger } from '@ottla/platform'
import type { Admin } from '../admin/admin.ts'

const TOPIC = 'errors.deadletterqueue.topic.name'
const COPIES = 'errors.deadletterqueue.copy.record.enable'
const ACCEPTS = 'errors.deadletterqueue.group.enable'
const REMEDY = `Declare the queue in kafka.yaml, or set ${TOPIC} and ${COPIES}=true on the group`

/**
 * Warns if the group keeps no copy of a record that is rejected or has used its deliveries. It never rejects.
 *
 * @param hasOwnTopic Whether the worker writes dead letters itself, which it cannot do for a record that crashes it.
 */
export async function warnOfDroppedJobs(
  admin: Admin,
  groupId: string,
  hasOwnTopic: boolean,
  logger: Logger,
): Promise<void> {
  try {
    const problem = await findProblem(admin, groupId, hasOwnTopic)
    if (problem !== undefined) logger.warn({ groupId }, problem)
  } catch (error) {
    logger.warn({ groupId, error }, 'cannot check whether the group keeps the records that keep failing')
  }
}

async function findProblem(admin: Admin, groupId: string, hasOwnTopic: boolean): Promise<string | undefined> {
  const [group] = await admin.configs.describe([{ type: 'group', name: groupId }], { names: [TOPIC, COPIES] })
  if (group!.error !== undefined) throw group!.error
  const read = (name: string) => group!.settings.find((setting) => setting.name === name)?.value
  const name = read(TOPIC)
  const records = hasOwnTopic ? 'records whose workers keep crashing' : 'records that keep failing'
  if (!name) return `the group drops ${records}, because it has no dead letter topic. ${REMEDY}`
  if (read(COPIES) !== 'true') return `the dead letters of the group have no key and no value. ${REMEDY}`
  const [topic] = await admin.configs.describe([{ type: 'topic', name }], { names: [ACCEPTS] })
  // A worker needs no permission on that topic, and the broker may create one whose name starts with `dlq.`.
  const isMissing = topic!.error?.errorName === 'UNKNOWN_TOPIC_OR_PARTITION' && !name.startsWith('dlq.')
  const isClosed = topic!.error === undefined && topic!.settings.some(({ value }) => value === 'false')
  if (!isMissing && !isClosed) return undefined
  return `dead letters cannot be written, and keep their locks, until the topic ${name} exists and has ${ACCEPTS}=true`
}
