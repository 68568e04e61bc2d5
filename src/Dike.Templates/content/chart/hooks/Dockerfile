# The hooks' image. DIKE_VERSION is that of your app's Dike packages. From the project's root:
#   docker build chart/hooks --build-arg DIKE_VERSION=VERSION --tag IMAGE
# If the packages are in a folder, add --build-context feed=FOLDER. Keep kubectl within one minor version of your cluster.
ARG KUBECTL_VERSION=v1.34.1

FROM registry.k8s.io/kubectl:$KUBECTL_VERSION AS kubectl

FROM scratch AS feed

FROM mcr.microsoft.com/dotnet/sdk:10.0 AS tool
ARG DIKE_VERSION
RUN --mount=from=feed,target=/feed \
    dotnet tool install Dike.Cli --version "${DIKE_VERSION:?Pass it with --build-arg.}" --add-source /feed --tool-path /opt/dike \
    && chmod -R a+rX /opt/dike

# This image has bash, base64 and gzip.
FROM mcr.microsoft.com/dotnet/runtime:10.0
COPY --from=kubectl /bin/kubectl /usr/local/bin/kubectl
COPY --from=tool /opt/dike /opt/dike
ENV PATH=/opt/dike:$PATH
USER $APP_UID
