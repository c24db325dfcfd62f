import { parseListenAddress } from '@ottla/app-kit/listen-address'
import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { Command } from 'commander'
import { addConsoleFlags, type ConsoleFlags } from 'ottla-console/console-flags'
import { type ClusterAccess, LOCAL_BROKER } from '../connection/cluster-access.ts'
import { serverOptions } from '../connection/server-options.ts'
import { UsageError } from '../errors/user-errors.ts'

type ConsoleCommandOptions = ClusterAccess & ConsoleFlags & { readonly listen: string }

/** `ottla console`. */
export function consoleCommand(): Command {
  const command = serverOptions(new Command('console'))
    .description('Serve the web console for any Kafka cluster, until stopped.')
    .option('--listen <host:port>', 'the address to listen on', '127.0.0.1:8080')
  return addConsoleFlags(command)
    .addHelpText(
      'after',
      `
If the brokers use SASL, users sign in with their own name and password and act with their own permissions. The
credentials in --command-config are then used only to record the history of the charts.

Examples:
  ottla console
  ottla console -b kafka.example:9092 --registry http://registry.example:8081 --history console-history
  ottla console --profile production --shared-login --read-only`,
    )
    .action(runConsole)
}

async function runConsole(options: ConsoleCommandOptions): Promise<void> {
  const listener = parseListenAddress(options.listen)
  if (listener === undefined) {
    throw new UsageError(
      `--listen: '${options.listen}' is not host:port; use 127.0.0.1:8080, or :8080 for all addresses`,
    )
  }
  const given = Object.fromEntries(options.commandConfig ? readSettingsFile(options.commandConfig).entries : [])
  const servers = options.bootstrapServer ?? given['bootstrap.servers'] ?? LOCAL_BROKER
  const { openConsole } = await import('ottla-console/open-console')
  const { limitHeapGrowth } = await import('@ottla/app-kit/heap-growth')
  const { serveUntilStopped } = await import('@ottla/app-kit/wait-for-kafka')
  limitHeapGrowth()
  await serveUntilStopped(
    options.defaults,
    () => openConsole({ listener, settings: { ...given, 'bootstrap.servers': servers } }, options),
    ({ url }) => `console on ${url}`,
  )
}
