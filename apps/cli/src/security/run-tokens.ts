import type { DelegationToken } from '@ottla/client'
import { parsePrincipal } from '@ottla/operations'
import { type ClusterAccess, withClient } from '../connection/cluster-access.ts'
import { InputError } from '../errors/report.ts'
import { type OutputFormat, printOutcome, printRows, render } from '../output/format.ts'
import { type ConfirmOptions, withConfirmation } from '../prompts/confirm.ts'

/** The actions of `ottla tokens`. */

interface Printing extends ClusterAccess {
  readonly output: OutputFormat
}

interface CreateOptions extends Printing {
  readonly owner?: string
  readonly renewer?: readonly string[]
  readonly maxLifetimeMs?: number
}

interface PeriodOptions extends Printing, ConfirmOptions {
  readonly periodMs?: number
}

export function createToken(options: CreateOptions): Promise<void> {
  const { owner, renewer = [], maxLifetimeMs = -1, output } = options
  const wanted = {
    ...(owner !== undefined && { owner: parsePrincipal(owner) }),
    renewers: renewer.map(parsePrincipal),
    lifetimeMsMax: maxLifetimeMs,
  }
  return withClient(options, async ({ admin }) => {
    const token = await admin.delegationTokens.create(wanted)
    const row = { ...rowOf(token), hmac: Buffer.from(token.hmac).toString('base64') }
    if (output === 'table') printRows([row], ['id', 'owner', 'expires', 'hmac'], output)
    else process.stdout.write(`${render(row, output)}\n`)
  })
}

export function listTokens(options: Printing & { readonly owner?: readonly string[] }): Promise<void> {
  return withClient(options, async ({ admin }) => {
    const tokens = await admin.delegationTokens.list(options.owner?.map(parsePrincipal))
    printRows(tokens.map(rowOf), ['id', 'owner', 'requester', 'renewers', 'issued', 'expires', 'ends'], options.output)
  })
}

export function renewToken(id: string, options: PeriodOptions): Promise<void> {
  return changeExpiry('renew', id, options)
}

export function expireToken(id: string, options: PeriodOptions): Promise<void> {
  return changeExpiry('expire', id, options)
}

/** Renews or expires a token. Its HMAC is looked up by id, which keeps it off the command line. */
function changeExpiry(action: 'renew' | 'expire', id: string, options: PeriodOptions): Promise<void> {
  return withClient(options, async ({ admin }) => {
    const token = (await admin.delegationTokens.list()).find((each) => each.id === id)
    if (token === undefined) throw new InputError(`the token ${id} does not exist, or this user may not see it`)
    const change = async () => {
      const expires = new Date(await admin.delegationTokens[action](token.hmac, options.periodMs)).toISOString()
      printOutcome(`token ${id} expires at ${expires}`, { id, expires }, options.output)
    }
    if (action === 'renew') return change()
    await withConfirmation(() => `expire the token ${id} of ${token.owner}`, change)(id, options)
  })
}

function rowOf({ id, owner, requester, renewers, issuedMs, expiresMs, endsMs }: DelegationToken) {
  const [issued, expires, ends] = [issuedMs, expiresMs, endsMs].map((ms) => new Date(ms).toJSON() ?? 'never')
  return { id, owner, requester, renewers, issued, expires, ends }
}
