import { type DiskBroker, listenerSettings } from '@ottla/broker/testing'
import { decodeResponse, errorNameOf } from '@ottla/protocol'
import * as messages from '@ottla/protocol/messages'
import { readLines, Tally } from '../operating/recorded-lines.ts'
import { encodeLeniently, requestOf } from './matrix-request.ts'
import { type MatrixLine, MatrixTry, SHARED_TOPICS } from './matrix-try.ts'
import {
  addressOf,
  apisByKey,
  Caller,
  differenceOf,
  errorCodesIn,
  frameOf,
  leavesOf,
  startSecured,
  WITH_AUTHORIZER,
} from './secured-broker.ts'

/** The compared parts of a response: its errors, the resource names that it reveals, and its authorized operations. */
interface Gist {
  readonly errors: readonly string[]
  readonly names: readonly string[]
  readonly operations: readonly number[]
}

const NAMES = [...SHARED_TOPICS, 'readers', 'till', 'team', 'sales', 'old', 'new', 'newer', '__consumer_offsets']
const NOT_ASKED = -(2 ** 31)

/** Maps cases to the rows of docs/migrate/differences.md that explain their differences. */
const KNOWN: readonly (readonly [RegExp, string])[] = [
  [/^fetchsnapshot.*SNAPSHOT_NOT_FOUND.*UNKNOWN_SERVER_ERROR/, 'Errors where Kafka stumbles'],
]

/**
 * Test cases whose broker state cannot be rebuilt, because the recording replaces the necessary values with
 * placeholders. Only their authorization errors are compared.
 */
const RIGHTS_ONLY = /^(brokerheartbeat|allocateproducerids|alterpartition|assignreplicastodirs)\//

/** Replays `acl-matrix.jsonl`, which calls each API as users with one permission each. */
export async function replayAclMatrix(file: string, only = ''): Promise<boolean> {
  const lines = readLines<MatrixLine>(file)
  const requests = new Map(lines.flatMap((line) => (line.request ? [[line.case, line.request] as const] : [])))
  const tally = new Tally()
  for (const isOpen of [false, true]) {
    const own = lines.filter(
      (line) => (line.allow_everyone_if_no_acl ?? false) === isOpen && new RegExp(only).test(line.case),
    )
    const disk = await startSecured({
      ...listenerSettings({ MAIN: 'SASL_PLAINTEXT', CONTROLLER: 'SASL_PLAINTEXT' }),
      ...WITH_AUTHORIZER,
      'allow.everyone.if.no.acl.found': String(isOpen),
    })
    try {
      await replayLines(
        disk,
        own.map((line) => ({ ...line, request: requests.get(line.case)! })),
        tally,
      )
    } finally {
      await disk.stop()
    }
  }
  return tally.finish()
}

async function replayLines(disk: DiskBroker, lines: readonly MatrixLine[], tally: Tally): Promise<void> {
  const admin = await Caller.open(addressOf(disk, 'MAIN'), 'admin')
  await new MatrixTry(
    disk,
    admin,
    { case: 'shared', api: 0, version: 0, caller: 'super', acls: [], answer: {} },
    0,
  ).prepareShared()
  const isServed = new Set((await admin.must(messages.apiVersionsApi, {}, 0)).apiKeys.map(({ apiKey }) => apiKey))
  for (const [index, line] of lines.entries()) {
    const name = `${line.case} ${line.caller} [${line.acls}]${line.allow_everyone_if_no_acl ? ' open' : ''}`
    if (/share|streams/.test(line.case) && !isServed.has(line.api)) {
      tally.add(name, 'not served', 'APIs that are not served')
      continue
    }
    const attempt = new MatrixTry(disk, admin, line, index + 1)
    await attempt.prepare(line.request!)
    const seen = await send(disk, attempt, line).catch((error: Error) => `cannot be sent: ${error.message}`)
    await attempt.cleanUp()
    const [ours, theirs] = [typeof seen === 'string' ? seen : gistOfOurs(seen, attempt), gistOfRecorded(line.answer)]
    const compared = (gist: Gist | string) =>
      typeof gist === 'string' || !RIGHTS_ONLY.test(line.case)
        ? gist
        : gist.errors.filter((error) => error.endsWith('AUTHORIZATION_FAILED'))
    const difference = differenceOf(compared(ours), compared(theirs))
    tally.add(name, difference, KNOWN.find(([pattern]) => pattern.test(`${line.case} ${difference}`))?.[1])
  }
  admin.raw.close()
}

async function send(disk: DiskBroker, attempt: MatrixTry, line: MatrixLine): Promise<object | string> {
  const api = apisByKey.get(line.api)!
  const request = requestOf(api, line.request!, attempt.unmask)
  const frame = encodeLeniently(request, (each) => frameOf(api, each, line.version))
  const caller = await Caller.open(
    addressOf(disk, line.case.endsWith('@controller') ? 'CONTROLLER' : 'MAIN'),
    attempt.user,
  )
  try {
    caller.raw.send(frame)
    if (line.case.startsWith('produce/acks-0')) {
      // The broker starts the second request before the Produce has failed, so only a third request shows whether it
      // closed the connection.
      const isOpen =
        (await caller.ask(messages.apiVersionsApi, {}, 0)) && (await caller.ask(messages.apiVersionsApi, {}, 0))
      return `no answer; connection ${isOpen ? 'stays' : 'closed'}`
    }
    const answer = await caller.nextResponse(api, line.version)
    if (answer === undefined) return 'closed'
    const response = answer as { responseData?: Uint8Array | null }
    const inner = response.responseData?.length
      ? decodeResponse(messages.createTopicsApi, 7, response.responseData)
      : {}
    return { ...response, inner }
  } finally {
    caller.raw.close()
  }
}

function gistOfOurs(response: object, attempt: MatrixTry): Gist {
  const leaves = [...leavesOf(response)]
  const has = (text: string | undefined) => text !== undefined && leaves.some(([, value]) => value === text)
  return {
    errors: errorCodesIn(response).map(errorNameOf).sort(),
    names: [...NAMES.filter((name) => has(attempt.nameOf(name))), ...(has(attempt.tokenId) ? ['<token>'] : [])],
    operations: distinct(leaves.flatMap(([field, bits]) => (field.endsWith('Operations') ? [bits as number] : []))),
  }
}

function gistOfRecorded(answer: unknown): Gist | string {
  if (typeof answer === 'string') return answer
  const leaves = [...leavesOf(answer)].map(([field, value]) => [field, String(value)] as const)
  const codes = leaves.flatMap(([field, text]) => (/Error(Code)?$/.test(field) && /\((-?\d+)\)/.exec(text)?.[1]) || [])
  const has = (name: string) =>
    leaves.some(([field, text]) => (field === 'Resource' ? text.split(' ')[1] : text) === name)
  const isOfToken = has('<token>') && JSON.stringify(answer).includes('TokenDetails')
  return {
    errors: codes.map(Number).filter(Boolean).map(errorNameOf).sort(),
    names: [...NAMES.filter(has), ...(isOfToken ? ['<token>'] : [])],
    operations: distinct(
      leaves.flatMap(([field, text]) => (field.endsWith('Operations') ? [Number.parseInt(text, 10)] : [])),
    ),
  }
}

/** Deduplicates the authorized operations, because the number of internal topics depends on earlier cases. */
function distinct(operations: readonly number[]): number[] {
  return [...new Set(operations)].filter((bits) => bits !== NOT_ASKED).sort()
}
