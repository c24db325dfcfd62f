import { setTimeout as delay } from 'node:timers/promises'
import { type DiskBroker, listenerSettings } from '@ottla/broker/testing'
import { type Client, connect, succeeded } from '@ottla/client'
import { createDelegationTokenApi, expireDelegationTokenApi, renewDelegationTokenApi } from '@ottla/protocol/messages'
import { readLines, Tally } from '../operating/recorded-lines.ts'
import { type ExchangeSetup, FAILURE_DELAY_MS, SaslExchange, type SaslStep } from './sasl-exchange.ts'
import { claimsIn } from './sasl-tokens.ts'
import { addressOf, Caller, codeText, differenceOf, startSecured, UNSECURED_VALIDATOR } from './secured-broker.ts'

interface Line {
  readonly case: string
  readonly listener: string
  readonly steps: readonly SaslStep[]
}

interface Stage {
  readonly disk: DiskBroker
  readonly client: Client
  readonly jwtsBeganAt: number
}

const MECHANISMS = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const
/** Run cases in parallel, because most of them only wait. */
const PARALLEL = 4
const SHORT_TOKEN_MS = 3_500

/** Maps cases to the rows of docs/migrate/differences.md that explain their differences. */
const KNOWN: readonly (readonly [RegExp, string])[] = [
  [
    /(unknown-user|only-512-stored|without-tokenauth|tokenauth-false|unknown-id|user-with-tokenauth) .*errors \[\], recorded \[58\]/,
    'Unknown SCRAM users',
  ],
  [/^oauthbearer\/basic-scheme .*"a frame", recorded "closed"/, 'Silence'],
]

/** Replays a `sasl.jsonl`. Error messages are not compared. */
export async function replaySasl(file: string, only = ''): Promise<boolean> {
  const all = readLines<Line>(file)
  const jwtsBeganAt = claimsIn(/(?<=\.)eyJ[\w-]+/.exec(JSON.stringify(all))![0]).iat!
  const waiting = all.filter((line) => new RegExp(only).test(line.case))
  const disk = await startSecured(
    {
      ...listenerSettings({ INTERNAL: 'PLAINTEXT', MAIN: 'SASL_PLAINTEXT', REAUTH: 'SASL_PLAINTEXT' }),
      'sasl.enabled.mechanisms': `PLAIN,${MECHANISMS},OAUTHBEARER`,
      'listener.name.main.oauthbearer.sasl.server.callback.handler.class': UNSECURED_VALIDATOR,
      'listener.name.reauth.oauthbearer.sasl.server.callback.handler.class': UNSECURED_VALIDATOR,
      'listener.name.reauth.connections.max.reauth.ms': '2500',
      'delegation.token.expiry.check.interval.ms': '200',
      'connection.failed.authentication.delay.ms': String(FAILURE_DELAY_MS),
    },
    { zoe: 'z' },
  )
  const client = await connect({ bootstrapServers: disk.bootstrap })
  const tally = new Tally()
  try {
    await createUsers(client)
    const work = async () => {
      for (let line = waiting.shift(); line !== undefined; line = waiting.shift()) {
        const difference = await replay(line, { disk, client, jwtsBeganAt })
        const text = `${line.case} ${difference}`
        tally.add(line.case, difference, KNOWN.find(([pattern]) => pattern.test(text))?.[1])
      }
    }
    await Promise.all(Array.from({ length: PARALLEL }, work))
  } finally {
    await client.close()
    await disk.stop()
  }
  return tally.finish()
}

async function createUsers({ admin }: Client): Promise<void> {
  succeeded(await admin.topics.create([{ name: 'shop' }]))
  const users = [
    ...['alice', 'bob', 'carl', 'a,b', 'a=b'].flatMap((user) => MECHANISMS.map((mechanism) => ({ user, mechanism }))),
    { user: 'only512', mechanism: MECHANISMS[1] },
    { user: 'it10000', mechanism: MECHANISMS[0], iterations: 10_000 },
  ]
  succeeded(await admin.scramUsers.set(users.map((each) => ({ ...each, password: `${each.user}-secret` }))))
}

async function replay(line: Line, stage: Stage): Promise<string | undefined> {
  const alice = await Caller.open(addressOf(stage.disk, 'MAIN'), 'alice')
  const token = await alice.must(createDelegationTokenApi, {
    renewers: [{ principalType: 'User', principalName: 'bob' }],
    maxLifetimeMs: line.case.includes('lifetime-over') ? SHORT_TOKEN_MS : -1,
  })
  const caller = await Caller.open(addressOf(stage.disk, line.listener))
  const exchange = new SaslExchange({ name: line.case, caller, token, jwtsBeganAt: stage.jwtsBeganAt })
  try {
    for (const [index, step] of line.steps.entries()) {
      const difference = await (step.meanwhile === undefined
        ? exchange.play(step)
        : happen(step.meanwhile, { ...stage, alice, token, name: line.case }))
      if (difference !== undefined) return `step ${index + 1}: ${difference}`
    }
    return undefined
  } finally {
    caller.raw.close()
    alice.raw.close()
  }
}

/** Performs an event that the recording describes in words. */
async function happen(
  text: string,
  stage: Stage & Pick<ExchangeSetup, 'token' | 'name'> & { alice: Caller },
): Promise<string | undefined> {
  const { alice, token, client } = stage
  const { scramUsers } = client.admin
  const [mechanism] = MECHANISMS
  const seconds = text === 'the token expires' ? '4' : /([\d.]+) s\b/.exec(text)?.[1]
  const changed = /^(?:the )?password (?:and salt )?of (\w+)/.exec(text)?.[1]
  if (seconds !== undefined) await delay(Number(seconds) * 1000)
  else if (changed !== undefined)
    succeeded(await scramUsers.set([{ user: changed, mechanism, password: 'new-secret' }]))
  else if (text.startsWith('the credential is deleted'))
    succeeded(await scramUsers.delete([{ user: 'bob', mechanism }]))
  else if (text.startsWith('alice expires'))
    await alice.must(expireDelegationTokenApi, { hmac: token.hmac, expiryTimePeriodMs: -1 })
  else if (text.startsWith('RenewDelegationToken')) {
    // An expired token is removed by a periodic check, which had already run in the recording.
    for (let attempt = 1; ; attempt++) {
      const { errorCode } = (await alice.ask(renewDelegationTokenApi, { hmac: token.hmac }))!
      const difference = differenceOf(`RenewDelegationToken ${codeText(errorCode)}`, text)
      if (!difference?.includes('TOKEN_EXPIRED') || attempt === 150) return difference
      await delay(100)
    }
  } else return differenceOf(await logInAgain(text, stage), text.split(': ')[1])
  return undefined
}

async function logInAgain(
  text: string,
  { disk, token, name }: Stage & Pick<ExchangeSetup, 'token' | 'name'>,
): Promise<string> {
  const mechanism = MECHANISMS[text.includes('SHA-512') ? 1 : 0]
  const sasl = name.startsWith('token/')
    ? { mechanism, username: token.tokenId, password: Buffer.from(token.hmac).toString('base64'), isToken: true }
    : { mechanism, username: 'bob', password: /bob-secret|first password/.test(text) ? 'bob-secret' : 'new-secret' }
  const bootstrapServers = `127.0.0.1:${addressOf(disk, 'MAIN').port}`
  return connect({ bootstrapServers, securityProtocol: 'SASL_PLAINTEXT', sasl }).then(
    (other) => other.close().then(() => 'authenticated'),
    (error: Error) => (error.message.includes('invalid credentials') ? 'refused' : error.message),
  )
}
