import { type Client, connect } from '@ottla/client'

export async function withClient<T>(
  bootstrap: string,
  job: (client: Client) => Promise<T>,
  waitForBrokerMs = 0,
): Promise<T> {
  const client = await connect({ logger: false, bootstrapServers: bootstrap, retryTimeoutMs: 10_000, waitForBrokerMs })
  try {
    return await job(client)
  } finally {
    await client.close()
  }
}
