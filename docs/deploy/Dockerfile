FROM node:26-slim AS packages
WORKDIR /app
COPY package.json package-lock.json *.tgz ./
RUN npm ci --omit=dev

FROM node:26-slim
ENV NODE_ENV=production
WORKDIR /app
COPY --from=packages /app/node_modules ./node_modules
COPY package.json main.mjs ./
RUN mkdir /data && chown node /data
VOLUME /data
USER node
EXPOSE 6969/udp 6969/tcp 6970/tcp
CMD ["node", "main.mjs"]
