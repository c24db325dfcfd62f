import { exitCode } from '@ottla/app-kit/exit-code'
import { version } from '@ottla/app-kit/version'
import type { Client } from '@ottla/client'
import { apisByKey } from '@ottla/protocol'
import { apiVersionsApi } from '@ottla/protocol/messages'
import { Command } from 'commander'
import { brokerOption, chosenBrokers } from '../../cluster/broker-option.ts'
import { accessOptions, type ClusterAccess, withClient } from '../../connection/cluster-access.ts'
import { impatient } from '../../connection/partial-results.ts'
import { explain } from '../../errors/report.ts'
import { type OutputFormat, outputOption, printRows } from '../../output/format.ts'
import { printNotice } from '../../output/status-line.ts'

interface ApiVersionsOptions extends ClusterAccess {
  readonly broker?: readonly number[]
  readonly output: OutputFormat
}

/** `ottla api-versions` */
export function apiVersionsCommand(): Command {
  return accessOptions(new Command('api-versions'))
    .description('Show the API versions that the brokers support. Brokers with the same versions share a row.')
    .addOption(brokerOption())
    .addOption(outputOption())
    .action((options: ApiVersionsOptions) => withClient(impatient(options), (client) => printVersions(client, options)))
}

async function printVersions(client: Client, { broker, output }: ApiVersionsOptions): Promise<void> {
  const answers = await Promise.all(chosenBrokers(client, broker).map((id) => versionsOf(client, id)))
  const rows = new Map<string, { key: number; name: string | null; min: number; max: number; brokers: number[] }>()
  for (const { id, apiKey: key, minVersion: min, maxVersion: max } of answers.flat()) {
    const range = `${key} ${min} ${max}`
    if (!rows.has(range)) rows.set(range, { key, name: apisByKey.get(key)?.name ?? null, min, max, brokers: [] })
    rows.get(range)!.brokers.push(id)
  }
  printRows(
    [...rows.values()].sort((one, other) => one.key - other.key),
    ['key', 'name', 'min', 'max', 'brokers'],
    output,
  )
}

/**
 * Fetches one broker's API versions. A failure is reported and sets the exit code, but does not hide the other brokers.
 */
async function versionsOf(client: Client, id: number) {
  try {
    const connection = await client.connectionTo(id)
    const { apiKeys } = await connection.send(apiVersionsApi, {
      clientSoftwareName: 'ottla-cli',
      clientSoftwareVersion: version,
    })
    return apiKeys.map((served) => ({ ...served, id }))
  } catch (error) {
    printNotice(`ottla: broker ${id}: ${explain(error).text}`)
    process.exitCode = exitCode.failed
    return []
  }
}
