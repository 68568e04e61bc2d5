# From the repository's root: docker build -f samples/Bank/deploy/Dockerfile -t bank:1 .
FROM mcr.microsoft.com/dotnet/sdk:10.0 AS build
WORKDIR /source
COPY . .
RUN dotnet publish samples/Bank -o /out/bank && dotnet publish src/Dike.Cli -o /out/dike

FROM mcr.microsoft.com/dotnet/aspnet:10.0
COPY --from=build /out /opt
# The image includes the dike tool, because the tool must reach every node by its advertised name.
RUN ln -s /opt/dike/Dike.Cli /usr/local/bin/dike && install -d -o $APP_UID /var/lib/bank
USER $APP_UID
WORKDIR /opt/bank
ENV ASPNETCORE_HTTP_PORTS=8080
# A container must also get Dike__Cluster__Secret. Never put it into the image.
ENV Dike__Node__Listen=0.0.0.0:7400
ENV Dike__Node__DataDirectory=/var/lib/bank/dike
EXPOSE 7400 8080
ENTRYPOINT ["dotnet", "Bank.dll"]
