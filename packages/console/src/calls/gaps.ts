import { HttpError } from '@ottla/http-server'
import { type GapService, type GapSource, linkGapSource, restGapSource, withoutDuplicateGaps } from '@ottla/operations'
import { messageOf } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { z } from 'zod'
import { loginHeaders } from '../access/authorization.ts'
import { fetchJson } from '../fetch-json.ts'
import { type CallContext, call, pathName } from './call.ts'
import { connectFor } from './connectors.ts'

const SERVICES = ['connect', 'tables', 'sql', 'links'] as const

/** Returns undefined for a service that the console was started without. Each service checks the user's permissions. */
async function findSource(
  context: CallContext,
  service: GapService,
  needed: 'describe-configs' | 'alter-configs',
): Promise<GapSource | undefined> {
  if (service === 'links') return linkGapSource(context.client)
  const url = context[`${service}Url`]?.replace(/\/$/, '')
  if (url === undefined) return undefined
  if (service === 'connect') return restGapSource(service, (await connectFor(context, needed)).send)
  const [name, headers] = [service === 'sql' ? 'The SQL server' : 'The table server', loginHeaders(context.credentials)]
  return restGapSource(service, (method, path) => fetchJson(name, url + path, { method, headers }))
}

/** A user may lack the permission for a whole service, and Kafka's Connect and ksqlDB have no gaps. */
export function hasNothingToShow(error: unknown): boolean {
  if (error instanceof KafkaError) return error.errorName === 'CLUSTER_AUTHORIZATION_FAILED'
  return error instanceof HttpError && [403, 404].includes(error.statusCode)
}

export const gapReads = {
  /** Lists the open gaps that the user may see, and the services that could not be asked. */
  'open-gaps': call({}, async (context) => {
    const problems: string[] = []
    const lists = SERVICES.map(async (service) => {
      try {
        return (await (await findSource(context, service, 'describe-configs'))?.list()) ?? []
      } catch (error) {
        if (!hasNothingToShow(error)) problems.push(`The gaps of ${service} are unknown: ${messageOf(error)}.`)
        return []
      }
    })
    return { rows: withoutDuplicateGaps((await Promise.all(lists)).flat()), problems }
  }),
}

export const gapChanges = {
  'acknowledge-gap': call({ service: z.enum(SERVICES), owner: pathName, id: pathName }, async (context, gap) => {
    const source = await findSource(context, gap.service, 'alter-configs')
    if (source === undefined) throw new HttpError(404, `The console was started without ${gap.service}`)
    await source.acknowledge(gap)
  }),
}
