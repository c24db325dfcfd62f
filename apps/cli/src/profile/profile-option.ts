import { type Command, Option } from 'commander'
import { UsageError } from '../errors/user-errors.ts'
import { currentProfile, existingProfile } from './profile-files.ts'

/** Adds `--profile` to every command that takes `--command-config`, since a profile is such a file. */
export function addProfileOption(command: Command): void {
  // Skip the `start` commands, because servers read their own settings files. Skip the `kafka-*` tools, because they
  // accept only Kafka's flags.
  if (command.name() === 'start' || command.name().startsWith('kafka-')) return
  if (hasOption(command, 'commandConfig')) {
    const option = new Option('--profile <name>', 'use the address and credentials of this saved profile')
    command.addOption(option.env('OTTLA_PROFILE')).hook('preAction', () => applyProfile(command))
  }
  for (const child of command.commands) addProfileOption(child)
}

/**
 * Applies the selected connection profile. Flags take precedence over environment variables, and those over the profile
 * chosen with `ottla profile use`. If the user gives an address, a profile applies only when it is named with
 * `--profile`, so that a saved password is never sent to another cluster by accident.
 */
export function applyProfile(command: Command): void {
  const address = hasOption(command, 'bootstrapServer') ? 'bootstrapServer' : 'registry'
  const sourceOf = (name: string) => command.getOptionValueSource(name)
  const sources = [address, 'bootstrapController', 'commandConfig'].map(sourceOf)
  const named = sourceOf('profile')
  if (named === 'cli' && sourceOf('commandConfig') === 'cli') {
    throw new UsageError('--profile and --command-config both name settings; give only one')
  }
  if (named !== 'cli' && sources.includes('cli')) return
  if (named === undefined && sources.includes('env')) return
  const name = command.getOptionValue('profile') ?? currentProfile()
  if (name === undefined) return
  command.setOptionValue('commandConfig', existingProfile(name))
  if (sourceOf(address) === 'env') command.setOptionValue(address, null)
}

function hasOption(command: Command, name: string): boolean {
  return command.options.some((option) => option.attributeName() === name)
}
