import type { GroupRequestContext } from '@ottla/coordinator'
import type { RequestContext } from '../../server/context.ts'

/** Who asks, as groups remember it. */
export function groupContext({ access, apiVersion, clientId, clientHost }: RequestContext): GroupRequestContext {
  const maySee = (topicName: string) => access.rights.sees('DESCRIBE', 'TOPIC', topicName)
  return { apiVersion, clientId: clientId ?? '', clientHost: `/${clientHost}`, maySee }
}
