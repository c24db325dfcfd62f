import { randomBytes } from 'node:crypto'
import { buffer } from 'node:stream/consumers'
import { readTextFile } from '@ottla/app-kit/text-file'
import { type Admin, type NewScramCredential, succeeded } from '@ottla/client'
import { decodeText, messageOf } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { type QuorumAccess, withAnyAdmin } from '../connection/controller-access.ts'
import { InputError, UsageError } from '../errors/report.ts'
import { type OutputFormat, printData, printRows } from '../output/format.ts'
import { printable } from '../output/printable.ts'
import { askTerminal } from '../prompts/ask-terminal.ts'
import { type ConfirmOptions, withConfirmation } from '../prompts/confirm.ts'

/** The actions of `ottla users`. */

type Mechanism = NewScramCredential['mechanism']

interface UsersOptions extends QuorumAccess, ConfirmOptions {
  readonly output: OutputFormat
  readonly mechanism?: Mechanism
  readonly iterations: number
  readonly passwordFile?: string
  readonly generate?: boolean
}

const MECHANISMS: readonly Mechanism[] = ['SCRAM-SHA-256', 'SCRAM-SHA-512']
const ITERATIONS = { min: 4096, max: 16_384 }
const GENERATED_BYTES = 24

export function listUsers(names: readonly string[], options: UsersOptions): Promise<void> {
  return withAnyAdmin(options, async (admin) => {
    const users = succeeded(await admin.scramUsers.describe(names.length === 0 ? undefined : [...new Set(names)]))
    const rows = users
      .toSorted((left, right) => (left.user < right.user ? -1 : 1))
      .flatMap(({ user, credentials }) => credentials.map((credential) => ({ user, ...credential })))
    printRows(rows, ['user', 'mechanism', 'iterations'], options.output)
  })
}

/** Sets a password, by default for both mechanisms so that no old password stays valid. */
export async function setUser(user: string, options: UsersOptions): Promise<void> {
  const { iterations } = options
  if (user.startsWith('User:')) throw new UsageError(`'${user}' is a principal; give the name without User:`)
  if (iterations < ITERATIONS.min || iterations > ITERATIONS.max) {
    throw new UsageError(`--iterations: ${iterations} is not from ${ITERATIONS.min} to ${ITERATIONS.max}`)
  }
  const password = await passwordOf(options)
  const mechanisms = options.mechanism === undefined ? MECHANISMS : [options.mechanism]
  await withAnyAdmin(options, async (admin) => {
    succeeded(await admin.scramUsers.set(mechanisms.map((mechanism) => ({ user, mechanism, password, iterations }))))
  })
  if (options.generate && options.output === 'table') process.stdout.write(`${password}\n`)
  printData({ user, mechanisms, iterations, ...(options.generate && { password }) }, options.output)
  process.stderr.write(`set the password of ${printable(user)} for ${mechanisms.join(' and ')}\n`)
}

export function deleteUsers(names: readonly string[], options: UsersOptions): Promise<void> {
  const wanted = options.mechanism === undefined ? MECHANISMS : [options.mechanism]
  return withAnyAdmin(options, async (admin) => {
    const users = succeeded(await admin.scramUsers.describe([...new Set(names)]))
    const deletions = users.flatMap(({ user, credentials }) => {
      const mechanisms = wanted.filter((name) => credentials.some(({ mechanism }) => mechanism === name))
      if (mechanisms.length === 0)
        throw new InputError(`${printable(user)} has no credential for ${wanted.join(' or ')}`)
      return mechanisms.map((mechanism) => ({ user, mechanism }))
    })
    await warnOfTokens(admin, names)
    const describe = () => `delete ${deletions.map(({ user, mechanism }) => `${mechanism} of ${user}`).join(', ')}`
    await withConfirmation(describe, async () => {
      succeeded(await admin.scramUsers.delete(deletions))
      for (const { user, mechanism } of deletions) process.stderr.write(`deleted ${mechanism} of ${printable(user)}\n`)
      printData(deletions, options.output)
    })(deletions, options)
  })
}

/** As in Kafka, a token outlives its owner's password, and not even a super user can expire it. */
async function warnOfTokens(admin: Admin, users: readonly string[]): Promise<void> {
  const warn = (text: string) => process.stderr.write(`warning: ${printable(text)}\n`)
  const owners = users.map((user): `${string}:${string}` => `User:${user}`)
  try {
    for (const { id, owner, expiresMs } of await admin.delegationTokens.list(owners))
      if (owners.includes(owner) && expiresMs > Date.now())
        warn(`the delegation token ${id} can still log in as ${owner}; end its access with: ottla acls remove ${owner}`)
  } catch (error) {
    // These errors mean that the cluster or the listener has no tokens.
    if (
      !(error instanceof KafkaError && /^DELEGATION_TOKEN_(AUTH_DISABLED|REQUEST_NOT_ALLOWED)$/.test(error.errorName))
    )
      warn(`could not check for delegation tokens, which stay valid: ${messageOf(error)}`)
  }
}

/**
 * Generates or reads the password. No flag takes it directly, because other users of the machine can read command
 * lines.
 */
async function passwordOf({ generate, passwordFile }: UsersOptions): Promise<string> {
  if (generate) return randomBytes(GENERATED_BYTES).toString('base64url')
  const text = passwordFile === undefined ? await passwordOfInput() : readTextFile(passwordFile).text
  const password = text.replace(/[\r\n]+$/, '')
  if (password === '') throw new InputError('the password is empty')
  if (/[\r\n]/.test(password)) throw new InputError('the password has several lines')
  return password
}

async function passwordOfInput(): Promise<string> {
  if (!process.stdin.isTTY) return decodeText(await buffer(process.stdin)).text
  const password = await askTerminal('Password: ', 'hidden')
  if (password !== (await askTerminal('Again: ', 'hidden'))) throw new InputError('the two passwords differ')
  return password
}
