/**
 * Persons, auctions and bids in the style of the Nexmark benchmark. Each event is a pure function of its number, so a
 * result can be checked without keeping the input in memory.
 */

/** The input has parts with separate auctions: 0 warms an engine up, and each later one is a round. */
export type Part = number

export const PERSON_COUNT = 20_000
export const BIDS_PER_MS = 10
/** The time of the persons. It is long ago, because brokers reject records from the future. */
const START_MS = Date.UTC(2020, 0, 1)
/** The distance between the starts of two parts, which is longer than the largest part. */
const PART_MS = 8 * 3_600_000

/** Nexmark's ratio of bids to auctions. */
const BIDS_PER_AUCTION = 46 / 3
/** Half of the bids go to one of this many recent auctions, and the other half to a single hot auction. */
const OPEN_AUCTION_COUNT = 100
/** Ids need 64-bit columns, but are below 2^53, so that `JSON.parse` in the hand-written topologies is exact. */
const [FIRST_PERSON_ID, FIRST_AUCTION_ID, FIRST_BID_ID] = [5e12, 6e12, 7e12]
const IDS_PER_PART = 1e9
const SEED = 0x5eed

const firstNames = ['Peter', 'Paul', 'Luke', 'Zoë', 'Saul', 'Vicky', 'Kate', 'Julie', 'José', 'Deiter', 'Walter']
const lastNames = ['Shultz', 'Abrams', 'Spencer', 'White', 'Bartels', 'Walton', 'Smith', 'Jones', 'Noris']
const cities = ['Phoenix', 'Los Angeles', 'San Francisco', 'Boise', 'Portland', 'Bend', 'Redmond', 'Seattle']
const states = ['AZ', 'CA', 'ID', 'OR', 'WA', 'WY']
const channels = ['web', 'ios', 'android', 'partner-api']
const items = ['Lamp', 'Bicycle', '27" monitor', 'Café table', 'Guitar', 'Camera', 'Watch']

export type Bid = ReturnType<typeof createBid>

export function createPerson(index: number) {
  return {
    id: FIRST_PERSON_ID + index,
    name: `${pick(firstNames, index, 1)} ${pick(lastNames, index, 2)}`,
    email: `user${index}@example.com`,
    city: pick(cities, index, 3),
    state: draw(index, 4) % 20 === 0 ? null : pick(states, index, 5),
    date_time: START_MS,
  }
}

export function createAuction(part: Part, index: number) {
  const serial = part * IDS_PER_PART + index
  const timeMs = timeOf(part, Math.floor(index * BIDS_PER_AUCTION))
  return {
    id: FIRST_AUCTION_ID + serial,
    item_name: `${pick(items, serial, 6)} ${draw(serial, 7) % 1000}`,
    description: draw(serial, 8) % 10 === 0 ? null : `Lot ${draw(serial, 9).toString(36)}, used, in good condition`,
    reserve: (100 + (draw(serial, 10) % 500_000)) / 100,
    seller: FIRST_PERSON_ID + (draw(serial, 11) % PERSON_COUNT),
    category: 10 + (draw(serial, 12) % 5),
    date_time: timeMs,
    expires: timeMs + 60_000,
  }
}

export function createBid(part: Part, index: number) {
  const serial = part * IDS_PER_PART + index
  const newest = countAuctions(index + 1) - 1
  const isHot = draw(serial, 13) % 2 === 0
  const age = isHot ? newest % OPEN_AUCTION_COUNT : draw(serial, 14) % Math.min(OPEN_AUCTION_COUNT, newest + 1)
  return {
    id: FIRST_BID_ID + serial,
    auction: FIRST_AUCTION_ID + part * IDS_PER_PART + newest - age,
    bidder: FIRST_PERSON_ID + (draw(serial, 15) % PERSON_COUNT),
    price: (100 + (draw(serial, 16) % 1_000_000)) / 100,
    channel: draw(serial, 17) % 10 === 0 ? null : pick(channels, serial, 18),
    url: `https://example.com/${draw(serial, 19).toString(36)}/item.htm?query=1`,
    date_time: timeOf(part, index),
  }
}

/** Returns the number of auctions that have opened by the time of the first `bidCount` bids of a part. */
export function countAuctions(bidCount: number): number {
  return Math.ceil(bidCount / BIDS_PER_AUCTION)
}

export function findBid(id: number): Bid {
  return createBid(...locate(id - FIRST_BID_ID))
}

export function findAuction(id: number): ReturnType<typeof createAuction> {
  return createAuction(...locate(id - FIRST_AUCTION_ID))
}

export function findPerson(id: number): ReturnType<typeof createPerson> {
  return createPerson(id - FIRST_PERSON_ID)
}

export function timeOf(part: Part, bidIndex: number): number {
  return START_MS + (1 + part) * PART_MS + Math.floor(bidIndex / BIDS_PER_MS)
}

function locate(serial: number): [Part, number] {
  return [Math.floor(serial / IDS_PER_PART), serial % IDS_PER_PART]
}

function pick(choices: readonly string[], serial: number, field: number): string {
  return choices[draw(serial, field) % choices.length]!
}

/** Returns a pseudo-random unsigned 32-bit integer for one field of one event. */
function draw(serial: number, field: number): number {
  let hash = Math.imul(serial, 0x9e3779b1) ^ Math.imul(SEED + field, 0x7feb352d)
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return (hash ^ (hash >>> 16)) >>> 0
}
