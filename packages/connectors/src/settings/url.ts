import { ConfigError } from '@ottla/connect'

/** Parses an HTTP or HTTPS URL. Credentials in it are rejected, because logs would show them. */
export function httpUrl(text: string): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined
  if (url === undefined || !/^https?:$/.test(url.protocol)) throw new ConfigError('it has to be an http or https URL')
  if (url.username !== '' || url.password !== '')
    throw new ConfigError('it must not contain a user or password; use their separate settings')
  return url
}
