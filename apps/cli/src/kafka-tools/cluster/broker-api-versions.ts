import type { Broker, Client } from '@ottla/client'
import type { Connection } from '@ottla/client/connection'
import { type ApiInfo, apisByKey, negotiateVersion } from '@ottla/protocol'
import { print } from '../../output/print-text.ts'
import { failureText, flagTool } from '../runner/flag-tool.ts'
import { ACCESS_FLAGS, accessOf, withToolClient } from '../runner/tool-client.ts'

export const main = flagTool({
  about: 'Show the API versions that the brokers support.',
  flags: ACCESS_FLAGS,
  run: (flags) => withToolClient(accessOf(flags), printBrokerVersions),
})

export async function printBrokerVersions(client: Client): Promise<void> {
  for (const broker of [...client.metadata.brokers.values()].sort((a, b) => a.id - b.id)) {
    await printVersions(broker, client.connectionTo(broker.id))
  }
}

export async function printVersions({ id, host, port, rack }: Broker, connection: Promise<Connection>): Promise<void> {
  const versions = await connection.then(versionsText, (error) => `ERROR: ${failureText(error)}`)
  print(`${host}:${port} (id: ${id} rack: ${rack ?? null} isFenced: false) -> ${versions}`)
}

function versionsText(connection: Connection): string {
  const lines = [...apisByKey.values()]
    .filter(({ key, listeners }) => listeners.includes('broker') || connection.versionsOf(key) !== undefined)
    .map((api) => `\t${api.name}(${api.key}): ${rangeText(api, connection.versionsOf(api.key))}`)
  return `(\n${lines.join(',\n')}\n)`
}

function rangeText(api: ApiInfo, served: { min: number; max: number } | undefined): string {
  if (served === undefined) return 'UNSUPPORTED'
  const range = served.min === served.max ? `${served.min}` : `${served.min} to ${served.max}`
  const usable = negotiateVersion(api, served)
  if (usable !== undefined) return `${range} [usable: ${usable}]`
  return `${range} [unusable: node too ${served.min > api.latestStable ? 'new' : 'old'}]`
}
