import { NestFactory } from '@nestjs/core';
import { serve, ServiceAdapter, startOptions } from 'tristate-shop/service';
import { AppModule } from './app.module.js';

const app = await NestFactory.create(AppModule, new ServiceAdapter(), startOptions());
await serve(app);
