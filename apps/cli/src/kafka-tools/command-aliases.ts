import type { Command } from 'commander'
import { UsageError } from '../errors/report.ts'
import { WITHOUT_UNITS } from '../flags/value-parsers.ts'
import { commandTool, splitAccess } from './runner/command-tool.ts'
import { KAFKA_VERSION, type ToolMain } from './runner/tool-main.ts'

/**
 * Gives an `ottla` command the name of a Kafka tool. Each tool in this file has the same flags and output as an `ottla`
 * command, and differs from it only in name, help and exit codes.
 */

function named(name: string, build: () => Command): () => Command {
  return () => build().name(name)
}

/** Requires an address, because Kafka's tools, unlike `ottla` commands, have no default. */
function checkAddress(command: Command): void {
  const { bootstrapServer, bootstrapController } = command.optsWithGlobals()
  if (!bootstrapServer && !bootstrapController)
    throw new UsageError('give --bootstrap-server or --bootstrap-controller')
}

export async function storage(): Promise<ToolMain> {
  return commandTool(named('kafka-storage', (await import('../commands/offline/storage.ts')).storageCommand), {
    helpCode: 0,
  })
}

export async function metadataShell(): Promise<ToolMain> {
  const { metadataShellCommand } = await import('../commands/offline/metadata-shell.ts')
  return commandTool(metadataShellCommand)
}

export async function dumpLog(): Promise<ToolMain> {
  const { dumpLogCommand } = await import('../commands/offline/dump-log.ts')
  const build = () =>
    dumpLogCommand(WITHOUT_UNITS)
      .version(KAFKA_VERSION)
      .configureOutput({ writeOut: (text) => toStream(text) })
  const toStream = (text: string) => (text.startsWith(KAFKA_VERSION) ? process.stdout : process.stderr).write(text)
  return commandTool(named('kafka-dump-log', build))
}

export async function metadataQuorum(): Promise<ToolMain> {
  const { quorumCommand } = await import('../commands/operate/quorum.ts')
  const build = () =>
    quorumCommand().hook('preAction', (_tool, action) => {
      checkAddress(action)
      // Kafka's tool never asks for confirmation.
      action.setOptionValue('yes', true)
      const { status, replication } = action.opts()
      if (action.name() === 'describe' && !status && !replication)
        throw new UsageError('give --status or --replication')
    })
  return commandTool(named('kafka-metadata-quorum', build), { helpCode: 0 })
}

export async function features(): Promise<ToolMain> {
  const { featuresCommand } = await import('../commands/operate/features.ts')
  const build = () => {
    const tool = featuresCommand()
    for (const command of tool.commands.filter(({ options }) =>
      options.some(({ long }) => long === '--bootstrap-server'),
    )) {
      command.option('--bootstrap-controller <host:port>', 'connect to these controllers instead of a broker')
      command.hook('preAction', () => checkAddress(command))
    }
    return tool
  }
  const main = commandTool(named('kafka-features', build), { helpCode: 0 })
  return (args) => {
    const [access, rest] = splitAccess(args)
    const isOffline = rest[0] === 'version-mapping' || rest[0] === 'feature-dependencies'
    return main([...rest, ...(isOffline ? [] : access)])
  }
}

export async function connectWorker(mode: 'standalone' | 'distributed'): Promise<ToolMain> {
  const { kafkaConnectTool } = await import('../commands/connect.ts')
  return commandTool(() => kafkaConnectTool(mode), { suggestsHelp: true, failureCode: 2 })
}

export async function mirrorMaker(): Promise<ToolMain> {
  const { kafkaMirrorMaker } = await import('../commands/connect.ts')
  return commandTool(kafkaMirrorMaker, { suggestsHelp: true, wrongUseCode: 255 })
}
