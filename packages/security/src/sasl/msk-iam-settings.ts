import type { Logger } from '@ottla/platform'
import { SecurityConfigError } from '../security-config-error.ts'
import type { MskIamLogin } from './msk-iam.ts'

const SUPPORTED = ['awsProfileName', 'awsRoleArn', 'awsRoleSessionName']
/**
 * JAAS options that only tune how Amazon's Java library fetches credentials. They can be ignored, because the client
 * logs in as the same identity without them.
 */
const TUNING = ['awsStsRegion', 'awsDebugCreds', 'awsMaxRetries', 'awsMaxBackOffTimeMs', 'awsAddDefaultProviders']

/** Whether a callback handler class is the one of Amazon's Java library for OAUTHBEARER. */
export function isMskIamHandler(className: string | undefined): boolean {
  return className?.trim().endsWith('.IAMOAuthBearerLoginCallbackHandler') === true
}

/** Converts the JAAS options of Amazon's Java library. Throws for an option that would select another identity. */
export function mskIamLoginOf(
  options: ReadonlyMap<string, string>,
  logger: Pick<Logger, 'warn'> | undefined,
): MskIamLogin {
  const others = [...options.keys()].filter((name) => !SUPPORTED.includes(name))
  const unsupported = others.filter((name) => !TUNING.includes(name))
  if (unsupported.length > 0) {
    throw new SecurityConfigError(
      `sasl.jaas.config: ${unsupported.join(', ')} is not supported for MSK IAM. Use ${SUPPORTED.join(', ')}; ` +
        'an AWS profile can hold an external id or source credentials',
    )
  }
  if (others.length > 0) logger?.warn({ options: others }, 'these options of sasl.jaas.config have no effect')
  return {
    profile: options.get('awsProfileName'),
    roleArn: options.get('awsRoleArn'),
    roleSessionName: options.get('awsRoleSessionName'),
  }
}
