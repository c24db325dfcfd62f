import { ConfigError } from '@ottla/connect-data'
import { createPasswordCheck, unauthorized } from '@ottla/http-server/api'
import { type Disk, decodeText, parseProperties } from '@ottla/platform'
import type { RestConfig } from '../settings/rest-settings.ts'
import type { MountOptions } from './mount-routes.ts'

/**
 * Creates a Basic authentication check from a file in the format of Kafka's PropertyFileLoginModule. Returns undefined
 * if no file is configured.
 */
export async function basicAuth(config: RestConfig, disk: Disk): Promise<MountOptions['authenticate']> {
  const path = config['rest.basic.auth.file']
  if (path === null) {
    if (config['rest.extension.classes'].length > 0)
      throw new ConfigError('BasicAuthSecurityRestExtension needs rest.basic.auth.file')
    return undefined
  }
  const bytes = await disk.readFile(path).catch((cause: Error) => {
    throw new ConfigError(`rest.basic.auth.file cannot be read: ${cause.message}`, { cause })
  })
  const users = [...parseProperties(decodeText(Buffer.from(bytes)).text).entries].filter(
    ([, password]) => password !== '',
  )
  if (users.length === 0) throw new ConfigError(`${path} has no line of the form user=password`)
  const isValid = createPasswordCheck(users)
  return async ({ headers }) => {
    if (!isValid(headers.authorization))
      throw unauthorized('The request needs a valid user and password', 'Basic realm="Kafka Connect"')
  }
}
