import type { Logger } from '@ottla/platform'
import type { Admin } from '../admin/admin.ts'

const TOPIC = 'errors.deadletterqueue.topic.name'
const COPIES = 'errors.deadletterqueue.copy.record.enable'
const REMEDY = `Give run the option onFailure: { deadLetterTopic }, or set ${TOPIC} and ${COPIES}=true on the group`

/** Warns if the group keeps no copy of a record that is rejected or has used its deliveries. It never rejects. */
export async function warnOfDroppedJobs(admin: Admin, groupId: string, logger: Logger): Promise<void> {
  try {
    const [outcome] = await admin.configs.describe([{ type: 'group', name: groupId }], { names: [TOPIC, COPIES] })
    if (outcome!.error !== undefined) throw outcome!.error
    const read = (name: string) => outcome!.settings.find((setting) => setting.name === name)?.value
    if (!read(TOPIC))
      logger.warn(
        { groupId },
        `the group drops records that keep failing, because it has no dead letter topic. ${REMEDY}`,
      )
    else if (read(COPIES) !== 'true')
      logger.warn({ groupId }, `the dead letters of the group have no key and no value. ${REMEDY}`)
  } catch (error) {
    logger.warn({ groupId, error }, 'cannot check whether the group keeps the records that keep failing')
  }
}
