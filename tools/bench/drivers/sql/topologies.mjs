// Runs one query of `bench sql` as a hand-written topology on @ottla/streams, until SIGTERM.
import { int64, json } from '@ottla/client'
import { JoinWindows, KafkaStreams, StreamsBuilder, TimeWindows } from '@ottla/streams'

const [query, bootstrapServers, stateDir, run, intervals] = process.argv.slice(2)
const { commitIntervalMs, sessionTimeoutMs } = JSON.parse(intervals)

const builder = new StreamsBuilder({ defaults: { key: int64(), value: json() } })
const stream = (source) => builder.stream(`${run}-${source}`)
const toTotals = (counts) => counts.toStream().mapValues((total) => ({ total }))
const countWindows = (emit) =>
  stream('bids')
    .groupByKey()
    .windowedBy(TimeWindows.ofSizeAndGrace('10s', '4s').advanceBy('2s'))
    .emitStrategy(emit)
    .count()
    .toStream()
    .map(({ key, window }, total) => [key, { window_start: window.startMs, total }])

const topologies = {
  filter: () => stream('bids').filter(({ price, channel }) => price > 6000 && channel === 'web'),
  projection: () =>
    stream('bids').mapValues(({ id, bidder, price, channel, date_time }) => ({
      id,
      bidder,
      // Multiplying the cents keeps the result exact.
      euros: (Math.round(price * 100) * 908) / 1e5,
      channel: (channel ?? 'unknown').toUpperCase(),
      date_time,
    })),
  'grouped count': () => toTotals(stream('bids').groupByKey().count()),
  // The count needs no column of the bid, so the repartition topic gets only a constant.
  'repartitioned count': () =>
    toTotals(
      stream('bids')
        .map((_auction, { bidder }) => [bidder, 1])
        .groupByKey()
        .count(),
    ),
  'hopping window': () => countWindows('onWindowUpdate'),
  'hopping window, final': () => countWindows('onWindowCloseOrExpiry'),
  'stream-table join': () =>
    stream('bids_by_bidder').join(builder.table(`${run}-persons`), ({ id, auction, price }, { name, city, state }) => ({
      id,
      auction,
      price,
      name,
      city,
      state,
    })),
  // The join stores both sides, so each keeps only the columns of the result.
  'stream-stream join': () =>
    stream('bids')
      .mapValues(({ id, bidder, price }) => ({ id, bidder, price }))
      .join(
        stream('auctions').mapValues(({ item_name, seller, category }) => ({ item_name, seller, category })),
        ({ id, bidder, price }, { item_name, seller, category }) => ({
          id,
          bidder,
          price,
          item_name,
          seller,
          category,
        }),
        JoinWindows.ofTimeDifferenceAndGrace('10s', '1h'),
      ),
}
topologies[query]().to(`${run}-out`, { key: int64(), value: json() })

const app = new KafkaStreams(builder.build(), {
  applicationId: run,
  bootstrapServers,
  stateDir,
  commitIntervalMs,
  consumer: { sessionTimeoutMs },
})
process.on('SIGTERM', () => void app.close())
await app.start()
await app.waitUntil('stopped')
