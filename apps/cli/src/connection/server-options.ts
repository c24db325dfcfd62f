import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { defaultsNames } from '@ottla/platform/internal/defaults'
import { type Command, Option } from 'commander'
import { accessOptions } from './cluster-access.ts'

/** Adds the options of a command that runs a server. Its first argument, if it has one, is the server's settings file. */
export function serverOptions(command: Command): Command {
  const defaults = new Option(
    '--defaults <name>',
    'the table of default values; with a safe one, the server waits for its brokers',
  )
  return accessOptions(command).addOption(defaults.choices(defaultsNames)).hook('preAction', warnOfOverride)
}

/** A variable may be left over from other commands, so nothing on this command line shows that it wins. */
function warnOfOverride(command: Command): void {
  const [file] = command.args
  if (file === undefined || command.getOptionValueSource('bootstrapServer') !== 'env') return
  const { entries } = readSettingsFile(file)
  const name = ['bootstrap.servers', 'kafkastore.bootstrap.servers'].find((one) => entries.has(one))
  const used = command.getOptionValue('bootstrapServer')
  if (name === undefined || entries.get(name) === used) return
  process.stderr.write(`ottla: OTTLA_BOOTSTRAP_SERVER=${used} overrides ${name}=${entries.get(name)} of ${file}\n`)
}
