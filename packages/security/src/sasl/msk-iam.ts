import { environmentVariable } from '@ottla/platform/node'
import { optionalPackage } from '../kerberos/gss-functions.ts'
import { SecurityConfigError } from '../security-config-error.ts'
import { oauthBearerMechanism } from './oauth-bearer.ts'
import type { SaslMechanism } from './sasl-mechanism.ts'
import { cachedTokens, type ExpiringToken, type TokenCacheWorld } from './token-cache.ts'

/** AWS credentials that sign the login to Amazon MSK. */
export interface AwsCredentials {
  readonly accessKeyId: string
  readonly secretAccessKey: string
  readonly sessionToken?: string
  readonly expiration?: Date
}

/**
 * IAM authentication for Amazon MSK. Set at most one of `credentials`, `profile` and `roleArn`. Without them, the default credential
 * chain of the AWS SDK applies.
 *
 * @example
 * await connect({ bootstrapServers, securityProtocol: 'SASL_SSL', sasl: { mechanism: 'AWS_MSK_IAM' } })
 */
export interface MskIamLogin {
  /** Defaults to the region in the broker's host name, then to `AWS_REGION` and `AWS_DEFAULT_REGION`. */
  readonly region?: string | undefined
  /** Fixed credentials, or a credential provider of the AWS SDK. */
  readonly credentials?: AwsCredentials | (() => Promise<AwsCredentials>) | undefined
  /** A profile of the shared AWS configuration files. */
  readonly profile?: string | undefined
  /** A role to assume. */
  readonly roleArn?: string | undefined
  readonly roleSessionName?: string | undefined
  /** How long to wait for credentials. Defaults to 10 seconds. */
  readonly timeoutMs?: number | undefined
  /** The exports of `aws-msk-iam-sasl-signer-js`, for a bundled application. By default the installed package is loaded. */
  readonly signer?: MskSigner | undefined
}

type Sign<Options> = (options: { region: string } & Options) => Promise<{ token: string; expiryTime: number }>

/** The functions of `aws-msk-iam-sasl-signer-js` that the client calls. */
export interface MskSigner {
  readonly generateAuthToken: Sign<{ awsRoleSessionName?: string }>
  readonly generateAuthTokenFromProfile: Sign<{ awsProfileName: string }>
  readonly generateAuthTokenFromRole: Sign<{ awsRoleArn: string; awsRoleSessionName?: string }>
  readonly generateAuthTokenFromCredentialsProvider: Sign<{ awsCredentialsProvider: () => Promise<AwsCredentials> }>
}

const SIGNER_PACKAGE = 'aws-msk-iam-sasl-signer-js'
const MSK_HOST = /\.kafka(?:-serverless)?\.([a-z0-9-]+)\.(?:amazonaws\.com(?:\.cn)?|api\.aws)\.?$/i

/**
 * Creates the SASL mechanism for Amazon MSK's IAM authentication. It sends a signed URL as an OAUTHBEARER token, which
 * is the method that Amazon provides for non-Java clients.
 */
export function mskIamMechanism(login: MskIamLogin, world: TokenCacheWorld): SaslMechanism {
  const sources = (['credentials', 'profile', 'roleArn'] as const).filter((name) => login[name] !== undefined)
  if (sources.length > 1) {
    throw new SecurityConfigError(`AWS_MSK_IAM takes one source of credentials, but got ${sources.join(' and ')}`)
  }
  const signer = login.signer ?? loadSigner()
  const byRegion = new Map<string, SaslMechanism>()
  return {
    mechanism: 'OAUTHBEARER',
    advice: 'check the region, and that the IAM policy allows kafka-cluster:Connect on this cluster',
    async authenticate(exchange) {
      const region = login.region ?? findRegion(exchange.host)
      const mechanism =
        byRegion.get(region) ?? oauthBearerMechanism(cachedTokens(() => signToken(signer, login, region, world), world))
      byRegion.set(region, mechanism)
      await mechanism.authenticate(exchange)
    },
  }
}

function loadSigner(): MskSigner {
  try {
    return optionalPackage<MskSigner>(SIGNER_PACKAGE)
  } catch (cause) {
    const advice = `run "npm install ${SIGNER_PACKAGE}", or pass its exports as sasl.signer`
    throw new SecurityConfigError(`AWS_MSK_IAM needs Amazon's signer, which could not be loaded: ${advice}`, { cause })
  }
}

function findRegion(host: string): string {
  const region =
    MSK_HOST.exec(host)?.[1]?.toLowerCase() ||
    environmentVariable('AWS_REGION') ||
    environmentVariable('AWS_DEFAULT_REGION')
  if (region) return region
  throw new SecurityConfigError(`the host name ${host} contains no AWS region: set AWS_REGION or sasl.region`)
}

function signToken(
  signer: MskSigner,
  login: MskIamLogin,
  region: string,
  { clock }: TokenCacheWorld,
): Promise<ExpiringToken> {
  const { timeoutMs = 10_000 } = login
  return new Promise((resolve, reject) => {
    const fail = (cause: Error) =>
      reject(new Error(`could not sign an IAM token for ${region}: ${cause.message}`, { cause }))
    // The AWS SDK has no timeout of its own for a request to STS.
    const timer = clock.setTimer(timeoutMs, () => fail(new Error(`no credentials within ${timeoutMs} ms`)))
    callSigner(signer, login, region)
      .then(({ token, expiryTime }) => resolve({ token, expiresAtMs: expiryTime }), fail)
      .finally(() => timer.cancel())
  })
}

async function callSigner(signer: MskSigner, login: MskIamLogin, region: string) {
  const { credentials, profile, roleArn, roleSessionName } = login
  if (credentials !== undefined) {
    const awsCredentialsProvider = typeof credentials === 'function' ? credentials : async () => credentials
    return signer.generateAuthTokenFromCredentialsProvider({ region, awsCredentialsProvider })
  }
  if (profile !== undefined) return signer.generateAuthTokenFromProfile({ region, awsProfileName: profile })
  const session = roleSessionName === undefined ? {} : { awsRoleSessionName: roleSessionName }
  if (roleArn !== undefined) return signer.generateAuthTokenFromRole({ region, awsRoleArn: roleArn, ...session })
  return signer.generateAuthToken({ region, ...session })
}
