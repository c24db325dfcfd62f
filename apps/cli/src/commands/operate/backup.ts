import { Command } from 'commander'
import { integerAtLeast } from '../../flags/value-parsers.ts'
import { type OutputFormat, outputOption } from '../../output/format.ts'
import type { OpenBackupOptions } from '../../storage/backup.ts'

const DIRECTORIES = ['<directory...>', 'copies of the log directories of one node, or of several nodes'] as const

/** `ottla backup verify|open` */
export function backupCommand(): Command {
  const backup = new Command('backup').description('Check and read a backup, without touching the live cluster.')
  backup
    .command('verify')
    .description('Read the metadata and every batch of a backup, and report what is damaged or missing.')
    .argument(...DIRECTORIES)
    .addOption(outputOption())
    .action((directories: string[], { output }: { output: OutputFormat }) =>
      run(({ verify }) => verify(directories, output)),
    )
  backup
    .command('open')
    .description('Serve a temporary copy of a backup as a cluster of its own, on this machine only.')
    .argument(...DIRECTORIES)
    .option('--port <port>', 'the port on 127.0.0.1', integerAtLeast('--port'), 19092)
    .option('--work-dir <directory>', 'where the copy is made; defaults to the temporary directory')
    .option('--server-config <file>', 'a server.properties with the settings of tiered storage, which is only read')
    .action((directories: string[], options: OpenBackupOptions) => run(({ open }) => open(directories, options)))
  return backup
}

async function run(action: (actions: typeof import('../../storage/backup.ts')) => Promise<void>): Promise<void> {
  const { runStorage } = await import('../../storage/storage-actions.ts')
  await runStorage(async () => action(await import('../../storage/backup.ts')))
}
