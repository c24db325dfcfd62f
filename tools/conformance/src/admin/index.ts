import { connect } from '@ottla/client'
import { accessChecks } from './access.ts'
import { type AdminCheck, reasonNotHere } from './admin-check.ts'
import { groupChecks } from './groups.ts'
import { topicChecks } from './topics.ts'

export const adminChecks: readonly AdminCheck[] = [...topicChecks, ...groupChecks, ...accessChecks]

/** The settings that Apache Kafka needs to support all checks. */
export const kafkaSettings = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
}

/** Runs one check. Returns a reason if the broker does not support it. */
export async function runAdminCheck(check: AdminCheck, bootstrapServers: string): Promise<string | undefined> {
  const client = await connect({ bootstrapServers, retryTimeoutMs: 10_000 })
  try {
    await check.run(client.admin, client)
    return undefined
  } catch (error) {
    const reason = reasonNotHere(error)
    if (reason === undefined) throw error
    return reason
  } finally {
    await client.close()
  }
}

/** Runs and reports all checks, and returns whether all passed. */
export async function judgeAdmin(bootstrap: string, tell: (line: string) => void): Promise<boolean> {
  let isGood = true
  for (const check of adminChecks) {
    try {
      const reason = await runAdminCheck(check, bootstrap)
      tell(reason === undefined ? `pass ${check.name}` : `-    ${check.name}: ${reason}`)
    } catch (error) {
      isGood = false
      tell(`FAIL ${check.name}: ${(error as Error).message}`)
    }
  }
  return isGood
}
