/** The setting in which Kafka's and Confluent's HTTP servers list their allowed CORS origins. */
export const ORIGINS_SETTING = 'access.control.allow.origin'
