import type { Admin, DelegationToken } from '@ottla/client'
import { parseTypedPrincipal } from '@ottla/operations'
import { Command } from 'commander'
import { accessOptions, type ClusterAccess, withClient } from '../../connection/cluster-access.ts'
import { UsageError } from '../../errors/report.ts'
import { collectValues, integer } from '../../flags/value-parsers.ts'
import { printable } from '../../output/printable.ts'
import { commandTool } from '../runner/command-tool.ts'
import { KAFKA_VERSION } from '../runner/tool-main.ts'

const ACTIONS = { create, renew, expire, describe }

interface KafkaTokenOptions extends ClusterAccess, Partial<Record<keyof typeof ACTIONS, boolean>> {
  readonly ownerPrincipal?: readonly string[]
  readonly renewerPrincipal?: readonly string[]
  readonly hmac?: string
  readonly maxLifeTimePeriod?: number
  readonly renewTimePeriod?: number
  readonly expiryTimePeriod?: number
}

type Work = (tokens: Admin['delegationTokens']) => Promise<void>

const TITLES = ['TOKENID', 'HMAC', 'OWNER', 'REQUESTER', 'RENEWERS', 'ISSUEDATE', 'EXPIRYDATE', 'MAXDATE']
const WIDTHS = [15, 30, 15, 15, 25, 15, 15, 15]

export const main = commandTool(kafkaDelegationTokens, { suggestsHelp: true })

function kafkaDelegationTokens(): Command {
  const command = accessOptions(new Command('kafka-delegation-tokens'))
    .version(KAFKA_VERSION)
    .description('Create, renew, expire and describe delegation tokens.')
    .option('--create', 'create a token')
    .option('--renew', 'renew a token')
    .option('--expire', 'expire a token')
    .option('--describe', 'list tokens')
    .option('--owner-principal <principal>', 'the owner', collectValues)
    .option('--renewer-principal <principal>', 'a principal that may renew the token', collectValues)
    .option('--hmac <base64>', 'the HMAC of the token')
  for (const flag of ['--max-life-time-period', '--renew-time-period', '--expiry-time-period']) {
    command.option(`${flag} <ms>`, '-1 for the default', integer(flag))
  }
  return command.action(async (options) => runKafkaDelegationTokens(options))
}

/** Runs kafka-delegation-tokens. Scripts depend on its standard output and exit code, so both match Kafka's. */
function runKafkaDelegationTokens(options: KafkaTokenOptions): Promise<void> {
  const [action, other] = (Object.keys(ACTIONS) as (keyof typeof ACTIONS)[]).filter((name) => options[name])
  if (action === undefined || other !== undefined) {
    throw new UsageError('give exactly one of --create, --renew, --expire and --describe')
  }
  required('--bootstrap-server', options.bootstrapServer)
  required('--command-config', options.commandConfig)
  const work = ACTIONS[action](options)
  return withClient(options, ({ admin }) => work(admin.delegationTokens))
}

function create(options: KafkaTokenOptions): Work {
  const lifetimeMsMax = required('--max-life-time-period', options.maxLifeTimePeriod)
  const renewers = (options.renewerPrincipal ?? []).map(parseTypedPrincipal)
  const [owner] = (options.ownerPrincipal ?? []).map(parseTypedPrincipal)
  return async (tokens) => {
    print(
      `Calling create token operation with renewers :${listText(renewers)} , max-life-time-period :${lifetimeMsMax}\n`,
    )
    const token = await tokens.create({ ...(owner && { owner }), renewers, lifetimeMsMax })
    print(`Created delegation token with tokenId : ${token.id}\n\n${tableOf([token])}`)
  }
}

function renew(options: KafkaTokenOptions): Work {
  return changeExpiry('renew', options, required('--renew-time-period', options.renewTimePeriod))
}

function expire(options: KafkaTokenOptions): Work {
  return changeExpiry('expire', options, required('--expiry-time-period', options.expiryTimePeriod))
}

function changeExpiry(action: 'renew' | 'expire', options: KafkaTokenOptions, periodMs: number): Work {
  const hmac = required('--hmac', options.hmac)
  return async (tokens) => {
    print(`Calling ${action} token operation with hmac :${hmac} , ${action}-time-period :${periodMs}\n`)
    const expiresMs = await tokens[action](Buffer.from(hmac, 'base64'), periodMs)
    print(`Completed ${action} operation. New expiry date : ${timeText(expiresMs)}`)
  }
}

/**
 * Lists delegation tokens. Without `--owner-principal`, lists the caller's own tokens, whereas Kafka's tool prints the
 * heading for the current user but no tokens.
 */
function describe(options: KafkaTokenOptions): Work {
  const owners = options.ownerPrincipal?.map(parseTypedPrincipal)
  return async (tokens) => {
    print(`Calling describe token operation for ${owners ? `owners: ${listText(owners)}` : 'current user.'}\n`)
    const found = (await tokens.list(owners)).toSorted((left, right) => left.issuedMs - right.issuedMs)
    print(`Total number of tokens : ${found.length}\n${tableOf(found)}`)
  }
}

function tableOf(tokens: readonly DelegationToken[]): string {
  const rows = tokens.map(({ id, hmac, owner, requester = owner, renewers, issuedMs, expiresMs, endsMs }) => [
    ...[id, Buffer.from(hmac).toString('base64'), owner, requester, listText(renewers)],
    ...[issuedMs, expiresMs, endsMs].map(timeText),
  ])
  const lineOf = (cells: string[]) => `${cells.map((cell, at) => printable(cell).padEnd(WIDTHS[at]!)).join(' ')}\n`
  return [TITLES, ...rows].map(lineOf).join('\n')
}

/** Formats a time to the minute, in the local time zone. */
function timeText(ms: number): string {
  const local = new Date(ms - new Date(ms).getTimezoneOffset() * 60_000)
  return local.toJSON()?.slice(0, 'yyyy-MM-ddTHH:mm'.length) ?? String(ms)
}

function listText(items: readonly string[]): string {
  return `[${items.join(', ')}]`
}

function required<Value>(flag: string, value: Value | null | undefined): Value {
  if (value === undefined || value === null) throw new UsageError(`${flag} is missing`)
  return value
}

function print(text: string): void {
  process.stdout.write(text)
}
