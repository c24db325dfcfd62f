import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { InputError, UsageError } from '../errors/user-errors.ts'

const EXTENSION = '.properties'

function profilesFolder(): string {
  return join(process.env.XDG_CONFIG_HOME || join(homedir(), '.config'), 'ottla', 'profiles')
}

/** Returns the path of a profile's file, which has the format of `--command-config`. */
export function profilePath(name: string): string {
  if (!/^\w[\w.-]{0,99}$/.test(name)) {
    throw new UsageError(`'${name}' is not a valid name for a profile: use letters, digits, '.', '_' and '-'`)
  }
  return join(profilesFolder(), `${name}${EXTENSION}`)
}

/** Returns the path of an existing profile, or throws an error that lists the available ones. */
export function existingProfile(name: string): string {
  const path = profilePath(name)
  if (existsSync(path)) return path
  const names = profileNames()
  const advice = names.length === 0 ? 'ottla profile create creates one' : `there are ${names.join(', ')}`
  throw new UsageError(`there is no profile ${name}; ${advice}`)
}

export function profileNames(): string[] {
  const files = existsSync(profilesFolder()) ? readdirSync(profilesFolder()) : []
  return files.flatMap((file) => (file.endsWith(EXTENSION) ? [file.slice(0, -EXTENSION.length)] : [])).sort()
}

/** Returns the profile selected with `ottla profile use`. */
export function currentProfile(): string | undefined {
  const path = join(profilesFolder(), 'current')
  return (existsSync(path) && readFileSync(path, 'utf8').trim()) || undefined
}

export function setCurrentProfile(name: string | undefined): void {
  const path = join(profilesFolder(), 'current')
  if (name === undefined) rmSync(path, { force: true })
  else writePrivately(path, `${name}\n`)
}

/** Atomically replaces a file with one that only its owner can read. */
export function writePrivately(path: string, text: string): void {
  const draft = `${path}.${process.pid}.tmp`
  try {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
    writeFileSync(draft, text, { mode: 0o600, flag: 'wx' })
    renameSync(draft, path)
  } catch (error) {
    throw new InputError(`${path} cannot be written: ${(error as Error).message}`, { cause: error })
  }
}
