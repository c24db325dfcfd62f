import { generateKeyPairSync, verify } from 'node:crypto'
import { NodeClock, NodeRandom } from '@ottla/platform/node'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { claimsOf } from './json-web-token.ts'
import type { MskSigner } from './msk-iam.ts'
import { type SaslOptions, saslMechanism } from './sasl-options.ts'
import { type SaslSettings, saslOptionsOf } from './sasl-settings.ts'

const clock = new NodeClock()
const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
const contents: Record<string, string> = {
  '/key.pem': String(privateKey.export({ type: 'pkcs8', format: 'pem' })),
  '/assertion': 'signed.else.where\r\n',
  '/template': '{ "header": { "kid": "k1", "alg": "none" }, "payload": { "sub": "template", "exp": 1 } }',
  '/token': 'from-file\n',
}
const files = { readFile: async (path: string) => Buffer.from(contents[path]!) }
const jaas = (options: string) => `org.example.LoginModule required ${options};`
const provider = { saslOauthbearerTokenEndpointUrl: 'https://idp.example/token' }
const key = {
  saslOauthbearerAssertionPrivateKeyFile: '/key.pem',
  saslOauthbearerAssertionAlgorithm: 'ES256',
  saslOauthbearerAssertionClaimIss: 'shop',
}

function fromFile(settings: Partial<SaslSettings>, warnings: unknown[] = []): SaslOptions {
  const logger = { warn: (fields: unknown) => void warnings.push(fields) }
  return saslOptionsOf({ saslMechanism: 'OAUTHBEARER', ...settings } as SaslSettings, clock, files, logger)
}

/** Logs in to each host. Returns what the brokers and the identity provider received. */
async function logIn(options: SaslOptions, hosts = ['broker.example']) {
  const requests: { form: Record<string, string>; authorization: string | null }[] = []
  const fetch = async (_url: unknown, init?: RequestInit) => {
    const authorization = new Headers(init?.headers).get('authorization')
    requests.push({ form: Object.fromEntries(init?.body as URLSearchParams), authorization })
    return Response.json({ access_token: 'abc', expires_in: 3600 })
  }
  const mechanism = saslMechanism(options, { clock, random: new NodeRandom(), fetch })
  const messages: string[] = []
  const send = async (message: Uint8Array) => {
    messages.push(Buffer.from(message).toString())
    return new Uint8Array()
  }
  for (const host of hosts) await mechanism.authenticate({ host, port: 9098, send })
  return { name: mechanism.mechanism, messages, requests }
}

describe('extensions', () => {
  it.each<[string, Partial<SaslSettings>, string]>([
    ['a secret', provider, 'clientId=a clientSecret=b'],
    ['a client assertion', { ...provider, ...key }, ''],
    ['the JWT bearer grant', { ...provider, ...key, saslOauthbearerJwtRetrieverClass: 'JwtBearerJwtRetriever' }, ''],
    ['a token file', { saslOauthbearerTokenEndpointUrl: 'file:///token' }, ''],
    ['an unsecured token', {}, 'unsecuredLoginStringClaim_sub=a'],
  ])('are sent with %s', async (_, settings, options) => {
    const saslJaasConfig = jaas(`${options} extension_logicalCluster='lkc-1' extension_identityPoolId="p1,p2"`)
    const { messages } = await logIn(fromFile({ ...settings, saslJaasConfig }))
    expect(messages[0]).toContain('\x01logicalCluster=lkc-1\x01identityPoolId=p1,p2\x01auth=Bearer ')
  })

  it('of a token override those of the login, and invalid ones are rejected', async () => {
    const token = () => ({ value: 't', extensions: { b: '3' } })
    const { messages } = await logIn({ mechanism: 'OAUTHBEARER', token, extensions: { a: '1', b: '2' } })
    expect(messages).toEqual(['n,,\x01a=1\x01b=3\x01auth=Bearer t\x01\x01'])
    for (const extensions of [{ auth: 'x' }, { pool_id: 'x' }, { a: 'x\x01auth=y' }]) {
      await expect(logIn({ mechanism: 'OAUTHBEARER', token, extensions })).rejects.toThrow('cannot carry the extension')
    }
  })
})

describe('client assertions', () => {
  const client = { ...provider, saslJaasConfig: jaas('clientId=shop clientSecret=old scope="a b"') }

  it('are signed with the key, and replace the secret', async () => {
    const [request] = (await logIn(fromFile({ ...client, ...key }))).requests
    expect(request).toEqual({
      authorization: null,
      form: {
        client_assertion_type: 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer',
        client_assertion: expect.any(String),
        grant_type: 'client_credentials',
        client_id: 'shop',
        scope: 'a b',
      },
    })
    const assertion = request!.form.client_assertion!
    const [header, claims, signature] = assertion.split('.')
    const verifier = { key: publicKey, dsaEncoding: 'ieee-p1363' } as const
    expect(verify('sha256', Buffer.from(`${header}.${claims}`), verifier, Buffer.from(signature!, 'base64url'))).toBe(
      true,
    )
    expect(claimsOf(assertion)).toMatchObject({ iss: 'shop' })
  })

  it('take fields from a template, except those that are computed', async () => {
    const { requests } = await logIn(fromFile({ ...client, ...key, saslOauthbearerAssertionTemplateFile: '/template' }))
    const assertion = requests[0]!.form.client_assertion!
    const { sub, iat, exp } = claimsOf(assertion)!
    expect([sub, Number(exp) - Number(iat)]).toEqual(['template', 300])
    expect(JSON.parse(atob(assertion.split('.')[0]!))).toEqual({ alg: 'ES256', typ: 'JWT', kid: 'k1' })
  })

  it('come from a file first, and need a key otherwise', async () => {
    const { requests } = await logIn(fromFile({ ...client, ...key, saslOauthbearerAssertionFile: '/assertion' }))
    expect(requests[0]!.form.client_assertion).toBe('signed.else.where')
    expect(() => fromFile({ ...provider, saslOauthbearerAssertionClaimIss: 'shop' })).toThrow('private.key.file')
  })
})

describe('MSK IAM', () => {
  const hosts = [
    'b-1.shop.ab12cd.c2.kafka.eu-west-1.amazonaws.com',
    'b-2.shop.ab12cd.c2.kafka.eu-west-1.amazonaws.com',
    'boot-ab12cd.c1.kafka-serverless.cn-north-1.amazonaws.com.cn',
  ]
  function fakeSigner() {
    const calls: Record<string, unknown>[] = []
    const sign = (from: string) => async (options: object) => {
      calls.push({ from, ...options })
      return { token: `signed${calls.length}`, expiryTime: clock.now() + 900_000 }
    }
    const signer: MskSigner = {
      generateAuthToken: sign('chain'),
      generateAuthTokenFromProfile: sign('profile'),
      generateAuthTokenFromRole: sign('role'),
      generateAuthTokenFromCredentialsProvider: sign('credentials'),
    }
    return { calls, signer }
  }

  it('signs one token for each region, and sends it by OAUTHBEARER', async () => {
    const { calls, signer } = fakeSigner()
    const { name, messages } = await logIn({ mechanism: 'AWS_MSK_IAM', signer }, hosts)
    expect(name).toBe('OAUTHBEARER')
    expect(messages.map((message) => /signed\d/.exec(message)?.[0])).toEqual(['signed1', 'signed1', 'signed2'])
    expect(calls.map(({ region }) => region)).toEqual(['eu-west-1', 'cn-north-1'])
  })

  it("signs with Amazon's signer", async () => {
    vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true')
    onTestFinished(() => void vi.unstubAllEnvs())
    const credentials = { accessKeyId: 'AKIDEXAMPLE', secretAccessKey: 'not a secret' }
    const { messages } = await logIn({ mechanism: 'AWS_MSK_IAM', credentials }, hosts.slice(0, 1))
    const url = new URL(Buffer.from(/Bearer ([\w-]+)/.exec(messages[0]!)![1]!, 'base64url').toString())
    expect(url.searchParams.get('Action')).toBe('kafka-cluster:Connect')
    expect(url.searchParams.get('X-Amz-Credential')).toMatch(/^AKIDEXAMPLE\/\d{8}\/eu-west-1\/kafka-cluster\//)
  })

  it("reads both kinds of properties file of Amazon's Java library", async () => {
    const { calls, signer } = fakeSigner()
    const warnings: unknown[] = []
    const role = jaas('awsRoleArn="arn:aws:iam::1:role/shop" awsRoleSessionName=s awsDebugCreds=true')
    const saslLoginCallbackHandlerClass = 'software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler'
    for (const settings of [
      { saslMechanism: 'AWS_MSK_IAM', saslJaasConfig: role },
      { saslLoginCallbackHandlerClass, saslJaasConfig: jaas('awsProfileName=dev') },
    ]) {
      await logIn({ ...fromFile(settings, warnings), signer } as SaslOptions, hosts.slice(0, 1))
    }
    expect(calls).toEqual([
      { from: 'role', region: 'eu-west-1', awsRoleArn: 'arn:aws:iam::1:role/shop', awsRoleSessionName: 's' },
      { from: 'profile', region: 'eu-west-1', awsProfileName: 'dev' },
    ])
    expect(warnings).toEqual([{ options: ['awsDebugCreds'] }])
  })

  it('rejects settings that could log in as another identity', async () => {
    const saslJaasConfig = jaas('awsRoleArn=r awsRoleExternalId=x')
    expect(() => fromFile({ saslMechanism: 'AWS_MSK_IAM', saslJaasConfig })).toThrow(
      'awsRoleExternalId is not supported',
    )
    await expect(logIn({ mechanism: 'AWS_MSK_IAM', profile: 'p', roleArn: 'r' })).rejects.toThrow('profile and roleArn')
  })
})

it('names a login handler that only Java can run', () => {
  expect(() => fromFile({ saslLoginCallbackHandlerClass: 'com.example.Handler' })).toThrow(
    'com.example.Handler is a Java',
  )
})
