import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { type Command, Option } from 'commander'
import { UsageError } from '../errors/user-errors.ts'
import { currentProfile, existingProfile } from './profile-files.ts'

/**
 * Adds `--profile` to a command that reaches Connect, the SQL server or the table server through `--url` and `--user`. A profile stores
 * these as `connect.url` and `connect.user.info`, and likewise under `sql.` and `tables.`.
 */
export function serviceProfileOption(command: Command, service: 'connect' | 'sql' | 'tables'): Command {
  const option = new Option('--profile <name>', 'use the URL and login of this saved profile').env('OTTLA_PROFILE')
  return command.addOption(option).hook('preAction', (_command, running) => {
    if (running === command) applyServiceProfile(command, service)
  })
}

/**
 * Applies the profile with the same precedence as for brokers. If the user gives a URL, a profile applies only when it
 * is named with `--profile`, so that a saved password is never sent to another server by accident.
 */
function applyServiceProfile(command: Command, service: string): void {
  const [named, urlSource] = ['profile', 'url'].map((name) => command.getOptionValueSource(name))
  if (named !== 'cli' && urlSource === 'cli') return
  if (named === undefined && urlSource === 'env') return
  const name = command.getOptionValue('profile') ?? currentProfile()
  if (name === undefined) return
  const { entries } = readSettingsFile(existingProfile(name))
  const [url, login] = [entries.get(`${service}.url`), entries.get(`${service}.user.info`)]
  if (urlSource !== 'cli') {
    if (url === undefined && named === 'cli') {
      throw new UsageError(`the profile ${name} has no ${service}.url; use --url, or ottla profile create --${service}`)
    }
    if (url === undefined) return
    command.setOptionValue('url', url)
  }
  const hasOwnLogin = ['user', 'token'].some((flag) => command.getOptionValueSource(flag) === 'cli')
  if (login !== undefined && !hasOwnLogin) command.setOptionValue('user', login).setOptionValue('token', undefined)
}
