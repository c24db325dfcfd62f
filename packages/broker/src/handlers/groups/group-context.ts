import type { GroupRequestContext } from '@ottla/coordinator'
import type { RequestContext } from '../../server/context.ts'

/** Builds the client context that the group coordinator needs for a request. */
export function groupContext({ access, apiVersion, clientId, clientHost }: RequestContext): GroupRequestContext {
  const maySee = (topicName: string) => access.rights.sees('DESCRIBE', 'TOPIC', topicName)
  return { apiVersion, clientId: clientId ?? '', clientHost: `/${clientHost}`, maySee }
}
