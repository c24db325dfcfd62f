/** The settings of the clients that the package creates for itself. They notice a restarted broker quickly. */
export const HELPER_SETTINGS = {
  clientId: 'ottla-testing',
  enableMetricsPush: false,
  retryBackoffMs: 10,
  retryBackoffMaxMs: 200,
  reconnectBackoffMs: 10,
  reconnectBackoffMaxMs: 200,
}
