/** The setting in which Kafka's and Confluent's HTTP servers list their allowed CORS origins. */
export const ORIGINS_SETTING = 'access.control.allow.origin'

export function parseOrigins(list = ''): string[] {
  return list
    .split(',')
    .map((origin) => origin.trim())
    .filter((origin) => origin !== '')
}
