import { PassThrough } from 'node:stream'
import { expect, it, onTestFinished } from 'vitest'
import winston from 'winston'
import { shop, shopCluster } from './shop.ts'

it('a winston logger gets the message, the fields and the error of each line at its level', async () => {
  const lines: unknown[] = []
  const stream = new PassThrough().on('data', (line) => lines.push(JSON.parse(String(line))))
  const transports = [new winston.transports.Stream({ stream })]
  const root = winston.createLogger({ level: 'warn', defaultMeta: { service: 'shop' }, transports })
  const tell = (): never => {
    throw Object.assign(new Error('declined', { cause: new Error('expired') }), { card: '4242' })
  }
  const cluster = await shopCluster({ tell }, { logger: root.child({ region: 'eu' }) })
  await cluster.run(cluster.node('web').send(shop.tell, 'tea'))
  await cluster.until('a line is written', () => lines.length > 0)
  expect(lines).toEqual([
    expect.objectContaining({
      ...{
        level: 'warn',
        event: 'handler.failed',
        node_id: 'worker',
        service: 'shop',
        region: 'eu',
      },
      message: 'a message handler of shop failed',
      err: {
        type: 'Error',
        message: 'declined',
        stack: expect.stringContaining('winston.test.ts'),
        cause: expect.objectContaining({ message: 'expired' }),
      },
    }),
  ])
})

it('the winston module logs through its default logger, even if that is configured later', async () => {
  const lines: unknown[] = []
  const stream = new PassThrough().on('data', (line) => lines.push(JSON.parse(String(line))))
  winston.configure({ level: 'error', transports: [new winston.transports.Console()] })
  onTestFinished(() => void winston.configure({}))
  const tell = (): Promise<void> => Promise.reject(new Error('declined'))
  const cluster = await shopCluster({ tell }, { logger: winston })
  winston.configure({ level: 'warn', transports: [new winston.transports.Stream({ stream })] })
  await cluster.run(cluster.node('web').send(shop.tell, 'tea'))
  await cluster.until('a line is written', () => lines.length > 0)
  expect(lines).toMatchObject([
    { event: 'handler.failed', node_id: 'worker', message: 'a message handler of shop failed' },
  ])
})
