/** The built-in `quickstart` schemas, with the fields and keys that tutorials' queries expect. */

const typed = (type: string, properties: object) => ({ type, 'arg.properties': properties })
const range = (type: string, min: number, max: number) => typed(type, { range: { min, max } })
const counter = (start: number, step = 1, type = 'long') => typed(type, { iteration: { start, step } })
const regex = (pattern: string) => typed('string', { regex: pattern })
const oneOf = (...options: string[]) => typed('string', { options })
const record = (name: string, fields: Record<string, unknown>) => ({
  type: 'record',
  name,
  namespace: 'ksql',
  fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
})
const pastMs = range('long', 1_480_000_000_000, 1_520_000_000_000)
const user = regex('User_[1-9]')

export const quickstarts = {
  users: {
    key: 'userid',
    schema: record('users', {
      registertime: pastMs,
      userid: user,
      regionid: regex('Region_[1-9]'),
      gender: oneOf('MALE', 'FEMALE', 'OTHER'),
    }),
  },
  pageviews: {
    key: 'viewtime',
    schema: record('pageviews', { viewtime: counter(1, 10), userid: user, pageid: regex('Page_[1-9][0-9]?') }),
  },
  orders: {
    key: 'orderid',
    schema: record('orders', {
      ordertime: pastMs,
      orderid: counter(0, 1, 'int'),
      itemid: regex('Item_[1-9][0-9]{0,2}'),
      orderunits: range('double', 0.1, 10),
      address: record('address', {
        city: regex('City_[1-9]{1,2}'),
        state: regex('State_[1-9]{1,2}'),
        zipcode: range('long', 10_000, 99_999),
      }),
    }),
  },
  stock_trades: {
    key: 'symbol',
    schema: record('StockTrade', {
      side: oneOf('BUY', 'SELL'),
      quantity: range('int', 1, 5000),
      symbol: oneOf('ZBZX', 'ZJZZT', 'ZTEST', 'ZVV', 'ZVZZT', 'ZWZZT', 'ZXZZT'),
      price: range('int', 5, 1000),
      account: oneOf('ABC123', 'LMN456', 'XYZ789'),
      userid: user,
    }),
  },
  ratings: {
    key: 'rating_id',
    schema: record('ratings', {
      rating_id: counter(1),
      user_id: range('int', 1, 20),
      stars: range('int', 1, 5),
      route_id: range('int', 1, 10_000),
      rating_time: counter(1, 12),
      channel: oneOf('ios', 'android', 'web', 'ios-test'),
      message: oneOf('on time', 'late again', 'friendly crew', 'lost my bag'),
    }),
  },
  inventory: {
    key: 'id',
    schema: record('inventory', { id: counter(0), quantity: counter(0), productid: counter(0) }),
  },
  product: {
    key: 'id',
    schema: record('product', {
      id: counter(0),
      name: regex('Product_[1-9][0-9]{0,2}'),
      description: regex('[a-z]{5,12}'),
      price: range('double', 1, 100),
    }),
  },
}

export type Quickstart = keyof typeof quickstarts
